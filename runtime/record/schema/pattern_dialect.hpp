// Patterns mean what RE2 2022-06-01 of Debian 12 makes of them, with Unicode 15.0. Every node
// applies the same writes, so a node with a newer RE2 must accept, match and refuse the same. It
// gets a translation of the pattern (docs/formats/state-hash.md). Pure.
#pragma once

#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::record {

bool has_newer_re2();

// A pattern that means the same in every RE2 up to Unicode 15.1. Most patterns stay as they are.
// Errors: invalid_argument, with the words of RE2 2022-06-01 for a syntax error.
Result<std::string> translate_for_newer_re2(const std::string& pattern);

}  // namespace mainstay::record
