// How large an automaton for a regular expression is, read from its text: RE2 tells only the number
// of its instructions, of which one character class can have a thousand and costs little.
#pragma once

#include <cstddef>
#include <string_view>

namespace mainstay::record {

struct PatternSize {
  // Characters of the pattern that a matcher has to keep in mind at once, repetitions written out.
  std::size_t width = 0;
  // Characters from the beginning of the text that it looks at; SIZE_MAX: all.
  std::size_t reach = 0;

  bool operator==(const PatternSize&) const = default;
};

// REQUIRES: RE2 takes the pattern.
PatternSize size_of(std::string_view pattern);

}  // namespace mainstay::record
