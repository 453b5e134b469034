// Parses the times that users give on the command line. The result depends only on the text and on
// the machine's time zone.
#pragma once

#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::tool {

// Parses a local time such as "2036-05-04 14:05", optionally with seconds and their fraction. It
// also accepts an RFC 3339 time such as "2036-05-04T14:05:00Z" or "2036-05-04T14:05:00+01:00".
// Fails with `invalid_argument` for any other form, and for a local time that occurs twice or never
// because of daylight saving time.
Result<WallTime> parse_time(std::string_view text);

}  // namespace mainstay::tool
