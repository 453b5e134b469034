// Splits a regular expression into tokens, as RE2's parser does. The tokens are correct up to the
// first syntax error, and their texts always add up to the pattern. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

namespace mainstay::record {

struct CodeRange {
  std::uint32_t first = 0;
  std::uint32_t last = 0;

  auto operator<=>(const CodeRange&) const = default;
};

struct PatternToken {
  enum class Kind : std::uint8_t {
    characters,  // matches one character: a literal, a class or the dot
    assertion,   // ^ $ \A \z \b \B, and \C
    repetition,
    open,  // with the name or the flags of the group
    close,
    bar,
    setting,  // (?i), \Q, \E
  };

  Kind kind = Kind::characters;
  std::string_view text;
  bool ignores_case = false;
  bool is_quoted = false;  // between \Q and \E

  // Of `characters`:
  bool is_negated = false;
  std::vector<CodeRange> ranges;          // sorted, and neither overlapping nor adjacent
  std::vector<std::string_view> classes;  // such as \d, \p{Han} and [:alpha:]

  bool has_in_ranges(std::uint32_t code) const;
};

// The tokens are views into the pattern.
std::vector<PatternToken> tokenize_pattern(std::string_view pattern);

}  // namespace mainstay::record
