// Checks whether a column can store a value unchanged. This code does no I/O.
//
// PostgreSQL alters assigned values without an error. It rounds numbers to the column's scale and
// times to the column's precision. It also drops a time of day, a date or a UTC offset that the
// type cannot hold (PostgreSQL 15 manual, sections 8.1, 8.5 and 10.4).
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::adapters::sql {

// Returns the text to send so that a column of `type` stores exactly `value`. `type` is spelled as
// by format_type(), for example "numeric(10,2)". A type or value that this code does not recognize
// is passed through for the server to validate.
//
// Errors: invalid_argument. The message completes a sentence that starts with the type's name, for
// example "would round the value".
Result<std::string> exact_text(std::string_view type, std::string_view value);

}  // namespace mainstay::adapters::sql
