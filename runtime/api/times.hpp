// Formats and parses times in the API's format, which is RFC 3339 in UTC with milliseconds.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::api {

// Formats a Unix time in milliseconds, for example as "2026-11-22T22:47:05.123Z".
std::string time_text(std::uint64_t millis);

// Parses an RFC 3339 time with any offset, and returns the Unix time in milliseconds. Digits after
// the milliseconds are ignored. Errors: invalid_argument, if the text is not such a time or is
// outside the years 1970 to 9999.
Result<std::uint64_t> millis_of_time(std::string_view text);

}  // namespace mainstay::api
