#include "runtime/integration/mapping/clock_changes.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "runtime/base/time_parts.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::integration {

namespace {

// Returns one representative zone for each combination of daylight saving rule and UTC offset. The
// dates of the changes come from the tz database.
const std::vector<ZonePtr>& changing_zones() {
  static const std::vector<ZonePtr> zones = [] {
    std::vector<ZonePtr> found;
    for (const char* name :
         {"Africa/Cairo",        "Africa/Casablanca", "America/Adak",       "America/Anchorage",
          "America/Chicago",     "America/Denver",    "America/Halifax",    "America/Havana",
          "America/Los_Angeles", "America/Miquelon",  "America/New_York",   "America/Nuuk",
          "America/Santiago",    "America/St_Johns",  "Asia/Beirut",        "Asia/Hebron",
          "Asia/Jerusalem",      "Atlantic/Azores",   "Australia/Adelaide", "Australia/Sydney",
          "Europe/Athens",       "Europe/Berlin",     "Europe/London",      "Pacific/Auckland",
          "Pacific/Easter"})
      if (auto zone = find_zone(name)) found.push_back(*std::move(zone));
    return found;
  }();
  return zones;
}

// Returns whether the zone sets its clocks back within an hour after `moment`.
bool repeats_later(const Zone& zone, std::chrono::sys_seconds moment) {
  return zone.offset_at(moment + std::chrono::hours{1}) < zone.offset_at(moment);
}

}  // namespace

std::optional<LocalPeriod> clock_change_around(std::chrono::local_seconds shown,
                                               std::chrono::seconds overlap) {
  constexpr std::chrono::hours shift{1};
  const auto hour = std::chrono::floor<std::chrono::hours>(shown);
  for (const ZonePtr& zone : changing_zones())
    if (repeats_later(*zone, zone->moment_of(shown))) return LocalPeriod{hour, hour + shift};
  for (const ZonePtr& zone : changing_zones()) {
    const auto moment = zone->moment_of(shown);
    // The offset has increased within the overlap, so the clocks were set forward.
    if (zone->offset_at(moment - overlap) < zone->offset_at(moment))
      return LocalPeriod{shown - shift, shown + overlap};
  }
  return std::nullopt;
}

bool share_repeated_hour(std::string_view a, std::string_view b) {
  const auto first = time_parts_of(a), second = time_parts_of(b);
  if (!first || !second) return false;
  return std::ranges::any_of(changing_zones(), [&](const ZonePtr& zone) {
    const auto repeats = [&zone](const TimeParts& time) {
      const auto count = std::chrono::floor<std::chrono::seconds>(time.unix_time());
      return repeats_later(*zone, time.zone.empty()
                                      ? zone->moment_of(std::chrono::local_seconds{count})
                                      : std::chrono::sys_seconds{count});
    };
    return std::chrono::abs(first->unix_time() - second->unix_time()) < std::chrono::hours{1} &&
           repeats(*first) && repeats(*second);
  });
}

}  // namespace mainstay::integration
