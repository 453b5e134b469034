// Converts times to and from the dates in HTTP headers (RFC 9110, section 5.6.7).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"

namespace mainstay {

std::string http_date(WallTime time);  // Returns a text such as "Sun, 06 Nov 1994 08:49:37 GMT".
// Also reads the two obsolete formats. The result is limited to the years 1970 to 2255.
std::optional<WallTime> parse_http_date(std::string_view text);

}  // namespace mainstay
