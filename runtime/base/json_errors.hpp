// Reproduces the errors and error positions of Boost.JSON 1.81. Later versions accept larger
// exponents, and report some errors at a different byte. These error messages are stored in the
// replicated state, whose hash the nodes compare. Every build must therefore report them as version
// 1.81 does. This header is internal to runtime/base.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace mainstay::json {

// Returns the offset in `text` at which Boost.JSON 1.81 reports "exponent overflow" for `number`,
// or nullopt if it accepts the number.
// REQUIRES: `number` is a JSON number, and a view into `text`.
std::optional<std::size_t> exponent_overflow_at(std::string_view text, std::string_view number);

// Converts the offset `reported`, at which the installed Boost.JSON found a syntax error, to the
// offset that version 1.81 reports.
std::size_t syntax_error_at(std::string_view text, std::size_t reported);

}  // namespace mainstay::json
