// Detects times near a daylight saving change, which may appear out of order. External systems
// rarely state their time zone, so the changes of all zones are considered. Thread-safe.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace mainstay::integration {

struct LocalPeriod {
  std::chrono::local_seconds begin, end;
};

// Returns the period around the local time `shown` that a poll must read again, if there is one.
// This applies if `shown` lies in an hour that repeats. It also applies if the clocks skipped an
// hour less than `overlap` ago, because the skipped hour uses up the poll's overlap.
std::optional<LocalPeriod> clock_change_around(std::chrono::local_seconds shown,
                                               std::chrono::seconds overlap = {});

// Returns whether two ISO 8601 times may lie in the same repeated hour at the end of daylight
// saving time. Each time is either a local time or was converted by a mapping, which assumes the
// first occurrence of the hour.
bool share_repeated_hour(std::string_view a, std::string_view b);

}  // namespace mainstay::integration
