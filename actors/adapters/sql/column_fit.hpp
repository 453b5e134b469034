// Checks whether a column can store a value unchanged. This code does no I/O.
//
// PostgreSQL alters assigned values without an error. It rounds numbers to the column's scale and
// times to the column's precision. It also drops a time of day, a date or a UTC offset that the
// type cannot hold (PostgreSQL 15 manual, sections 8.1, 8.5 and 10.4).
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::adapters::sql {

// The error code for a time that cannot be written until the setting `zone` is declared.
inline constexpr Errc lacks_zone = Errc::precondition_failed;

// Returns the text to send so that a column of `type` stores exactly `value`. `type` is spelled as
// by format_type(), for example "numeric(10,2)". A type or value that this code does not recognize
// is passed through for the server to validate. A time loses the digits of a second that the type
// lacks. `zone` is the time zone of the timestamps that have none, or null if it is not declared.
//
// Errors: invalid_argument, and `lacks_zone`. The message completes a sentence that starts with the
// type's name, for example "would round the value".
Result<std::string> exact_text(std::string_view type, std::string_view value,
                               const Zone* zone = nullptr);

// Returns the text to send for a parameter whose type is unknown. A time with an offset becomes the
// local time of `zone` with that zone's offset, which is right whether or not the database drops
// the offset. Errors: `lacks_zone`.
Result<std::string> untyped_text(std::string_view value, const Zone* zone);

}  // namespace mainstay::adapters::sql
