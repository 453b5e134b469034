// Reproduces a bug of RE2 before 2024. RE2 merges adjacent single-character alternatives into a
// character class. When the old RE2 added a case-insensitive letter to a class that already had the
// lowercase form, it dropped the uppercase form. For example, `a|[aA]` does not match "A". All
// nodes must accept the same records, and released nodes have this bug, so nodes with a newer RE2
// must imitate it. The function is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "runtime/record/schema/pattern_tokens.hpp"

namespace mainstay::record {

// Returns whether a token of the kind `characters` matches a code point.
using TokenMatches = std::function<bool(const PatternToken&, std::uint32_t)>;

// Returns the indexes of the tokens that lose their uppercase form, each with its lowercase letter.
// REQUIRES: the pattern is valid.
std::map<std::size_t, char> lost_capitals(const std::vector<PatternToken>& tokens,
                                          const TokenMatches& matches);

}  // namespace mainstay::record
