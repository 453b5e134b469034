// A pattern of a schema, and the most that trying it can cost. RE2 takes time in proportion to the
// text, but the factor is what a counted repetition makes of the pattern: a thousand for
// `[a-z]{1,500}x`, one for `^[a-z]{1,500}$`.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include <re2/re2.h>

#include "runtime/base/result.hpp"

namespace mainstay::record {

class Pattern {
 public:
  // Errors: invalid_argument, with RE2's words.
  static Result<Pattern> compile(const std::string& text);

  bool matches(const std::string& text) const { return RE2::PartialMatch(text, *expression_); }
  const std::string& text() const { return text_; }

  // Steps of about 10 ns, at most, to try it on a text of so many bytes.
  std::size_t steps(std::size_t bytes) const;

 private:
  Pattern(std::string text, std::unique_ptr<RE2> expression);

  std::string text_;  // as the schema has it
  std::unique_ptr<RE2> expression_;
  std::size_t steps_per_byte_ = 0;
  std::size_t reach_ = 0;  // no match needs a look at bytes behind it
};

}  // namespace mainstay::record
