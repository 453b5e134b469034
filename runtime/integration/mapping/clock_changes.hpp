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

// Returns the period of local time that a poll must read again, if the local time `shown` is near a
// clock change. A poll asks an external system for the changes since its last position, and
// normally goes back by `overlap` as a margin. That is not enough in two cases. `shown` may lie in
// the hour that repeats when the clocks go back. Or the clocks may have skipped an hour less than
// `overlap` ago, so that the margin falls into a time that never existed.
std::optional<LocalPeriod> clock_change_around(std::chrono::local_seconds shown,
                                               std::chrono::seconds overlap = {});

// Returns whether two ISO 8601 times may lie in the same repeated hour at the end of daylight
// saving time. Each time is either a local time or was converted by a mapping, which assumes the
// first occurrence of the hour.
bool share_repeated_hour(std::string_view a, std::string_view b);

}  // namespace mainstay::integration
