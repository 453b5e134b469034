// A regular expression of a JSON schema, with an upper bound on the cost of matching it. RE2 takes
// time proportional to the length of the text, but the factor grows with counted repetitions. The
// factor is about a thousand for `[a-z]{1,500}x`, because a match can start at any position. It is
// about one for the anchored `^[a-z]{1,500}$`.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include <re2/re2.h>

#include "runtime/base/result.hpp"

namespace mainstay::record {

class Pattern {
 public:
  // Errors: invalid_argument, with RE2's error message.
  static Result<Pattern> compile(const std::string& text);

  bool matches(const std::string& text) const { return RE2::PartialMatch(text, *expression_); }
  const std::string& text() const { return text_; }

  // Returns an upper bound on the cost of matching a text of this size, in steps of about 10 ns.
  std::size_t steps(std::size_t bytes) const;

 private:
  Pattern(std::string text, std::unique_ptr<RE2> expression);

  std::string text_;  // The pattern as written in the schema.
  std::unique_ptr<RE2> expression_;
  std::size_t steps_per_byte_ = 0;
  std::size_t reach_ = 0;  // A match never examines bytes beyond this offset.
};

}  // namespace mainstay::record
