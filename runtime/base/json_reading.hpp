// Runs the Boost.JSON parser over one text, and gives the same result with every version of Boost.
// This header is internal to runtime/base.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/json_errors.hpp"
#include "runtime/base/json_listener.hpp"

namespace mainstay::json {

// The constructor parses the whole text and passes the events to a `Handler`, which it constructs
// from `arguments`. `end_` is the offset at which the parser stopped. If `levels_max` leaves room
// for an envelope, the error for a deeper text still names the limit for a value.
template <class Handler, std::size_t levels_max = depth_max>
class Reading {
 public:
  template <class... Arguments>
  explicit Reading(std::string_view text, Arguments... arguments)
      : text_{text}, parser_{options(), text, arguments...} {
    end_ = parser_.write_some(false, text.data(), text.size(), code_);
    if (const auto overflow = parser_.handler().overflow) end_ = *overflow;
    if (code_ == boost::json::error::syntax) end_ = syntax_error_at(text, end_);
  }

  bool succeeded() const { return !code_ && end_ == text_.size(); }
  Handler& handler() { return parser_.handler(); }

  // Returns the parse error. Pass `reason` if the handler stopped the parser.
  Failure failure(std::string reason = {}) const {
    if (reason.empty()) reason = parser_reason();
    return fail(Errc::invalid_argument, "not JSON: " + reason + " at byte " + std::to_string(end_));
  }

 private:
  // Wraps the handler so that it rejects the exponents that Boost.JSON 1.81 rejects.
  struct LimitedExponents : Handler {
    template <class... Arguments>
    explicit LimitedExponents(std::string_view whole, Arguments... arguments)
        : Handler(arguments...), text{whole} {}

    // The parser has the whole text, so it passes each number in one piece.
    bool on_double(double value, Listener::Text number, Listener::Code& code) {
      overflow = exponent_overflow_at(text, {number.data(), number.size()});
      if (overflow) code = boost::json::error::exponent_overflow;
      return !overflow && Handler::on_double(value, number, code);
    }

    std::string_view text;
    std::optional<std::size_t> overflow;
  };

  static boost::json::parse_options options() {
    boost::json::parse_options result;
    result.max_depth = levels_max;
    return result;
  }

  std::string parser_reason() const {
    if (code_ == boost::json::error::too_deep)
      return "nested deeper than " + std::to_string(depth_max);
    return code_ ? code_.message() : "more follows the value";
  }

  std::string_view text_;
  boost::json::basic_parser<LimitedExponents> parser_;
  boost::json::error_code code_;
  std::size_t end_ = 0;
};

}  // namespace mainstay::json
