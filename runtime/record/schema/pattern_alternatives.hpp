// RE2 merges neighboring alternatives of one character into a class. Before 2024, it lost the
// capital of a letter in either case if the class already had the small letter: `a|[aA]` does not
// match "A". Released nodes give that answer, so all nodes must. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "runtime/record/schema/pattern_tokens.hpp"

namespace mainstay::record {

// Whether a token of the kind `characters` matches a character.
using TokenMatches = std::function<bool(const PatternToken&, std::uint32_t)>;

// The positions of the tokens that lose their capital, each with its small letter.
// REQUIRES: the pattern is valid.
std::map<std::size_t, char> lost_capitals(const std::vector<PatternToken>& tokens,
                                          const TokenMatches& matches);

}  // namespace mainstay::record
