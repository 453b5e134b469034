// Splits a regular expression into tokens, as RE2's parser does. The tokens are correct up to the
// first syntax error. Their concatenated texts always equal the pattern.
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
    characters,  // Matches one character: a literal, a class or the dot.
    assertion,   // ^ $ \A \z \b \B, and \C
    repetition,
    open,  // An opening parenthesis, including the group's name or flags.
    close,
    bar,
    setting,  // Only changes the parser's mode: (?i), \Q, \E
  };

  Kind kind = Kind::characters;
  std::string_view text;
  bool ignores_case = false;
  bool is_quoted = false;  // True between \Q and \E.

  // These fields apply only to the kind `characters`.
  bool is_negated = false;
  std::vector<CodeRange> ranges;          // Sorted, and neither overlapping nor adjacent.
  std::vector<std::string_view> classes;  // Named classes, such as \d, \p{Han} and [:alpha:].

  bool has_in_ranges(std::uint32_t code) const;
};

// The tokens are views into the pattern.
std::vector<PatternToken> tokenize_pattern(std::string_view pattern);

}  // namespace mainstay::record
