// Times as people write them. Pure, but for the machine's time zone.
#pragma once

#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::tool {

// "2036-05-04 14:05", with seconds and their parts, in the machine's zone; or with a zone, as RFC
// 3339 has it: "2036-05-04T14:05:00Z", "…+01:00". Errors: invalid_argument with what is accepted;
// an hour of the year that the zone has twice, or never.
Result<WallTime> parse_time(std::string_view text);

}  // namespace mainstay::tool
