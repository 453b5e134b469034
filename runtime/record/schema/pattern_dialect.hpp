// Makes newer versions of RE2 behave like RE2 2022-06-01 of Debian 12 with Unicode 15.0, which
// defines the meaning of schema patterns. All nodes apply the same writes, so they must accept,
// match and reject the same patterns. A node with a newer RE2 therefore compiles a translation of
// each pattern (docs/formats/state-hash.md).
#pragma once

#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::record {

// Returns whether the linked RE2 behaves differently from RE2 2022-06-01, so that patterns need
// translating.
bool has_newer_re2();

// Returns an equivalent pattern that has the same meaning in every RE2 up to Unicode 15.1. Most
// patterns are returned unchanged. Errors: invalid_argument for a syntax error, with the message of
// RE2 2022-06-01.
Result<std::string> translate_for_newer_re2(const std::string& pattern);

}  // namespace mainstay::record
