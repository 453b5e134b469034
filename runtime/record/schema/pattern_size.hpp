// Estimates the size of a regular expression's automaton from the pattern text, in order to bound
// the cost of matching. RE2 reports only its number of instructions, which is a poor measure. One
// character class can have a thousand instructions and still be cheap to match.
#pragma once

#include <cstddef>
#include <string_view>

namespace mainstay::record {

struct PatternSize {
  // The maximum number of places in the pattern that partial matches can occupy at the same time,
  // with repetitions expanded. It is 3 for `a{3}`, which can start anywhere in the text, and 1 for
  // `^a{3}`.
  std::size_t width = 0;
  // The number of characters from the start of the text that a match can examine. SIZE_MAX means
  // all of them.
  std::size_t reach = 0;

  bool operator==(const PatternSize&) const = default;
};

// REQUIRES: RE2 accepts the pattern.
PatternSize size_of(std::string_view pattern);

}  // namespace mainstay::record
