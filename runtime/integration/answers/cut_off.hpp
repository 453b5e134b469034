// The end of the period for which past stock is calculated.
#pragma once

#include <chrono>
#include <string>

#include "runtime/base/time_parts.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::answers {

struct CutOff {
  Millis until{};  // The exclusive end of the period, as Unix time.
  ZonePtr zone;    // The time zone for times that have no UTC offset.

  // Returns the Unix time of `time`, using `zone` if it has no UTC offset.
  Millis moment_of(const TimeParts& time) const {
    if (!time.zone.empty()) return time.unix_time();
    const auto seconds = std::chrono::floor<std::chrono::seconds>(time.unix_time());
    return zone->moment_of(std::chrono::local_seconds{seconds}).time_since_epoch() +
           (time.unix_time() - seconds);
  }
};

// Returns the cut-off at the end of `at`, which is a month, a day or a time. Errors:
// invalid_argument, and the errors of find_zone().
Result<CutOff> cut_off_of(const std::string& at, const std::string& zone);

}  // namespace mainstay::answers
