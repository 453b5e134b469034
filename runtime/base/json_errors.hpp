// Where Boost.JSON 1.81 stops reading a text. Later versions accept larger exponents and report
// some errors at another byte. The state hash covers these refusals, so every system gives the
// answers of 1.81. Internal to runtime/base. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace mainstay::json {

// The byte of `text` at which 1.81 reports "exponent overflow" for `number`, if it does.
// REQUIRES: `number` is a JSON number, and a view into `text`.
std::optional<std::size_t> exponent_overflow_at(std::string_view text, std::string_view number);

// The byte at which 1.81 reports the syntax error that the installed version reports at `reported`.
std::size_t syntax_error_at(std::string_view text, std::size_t reported);

}  // namespace mainstay::json
