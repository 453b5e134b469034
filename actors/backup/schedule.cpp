#include "actors/backup/schedule.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "runtime/base/ascii.hpp"
#include "runtime/base/config/values.hpp"

namespace mainstay::services {

namespace {

using std::chrono::days;
using std::chrono::floor;
using std::chrono::hours;
using std::chrono::local_days;
using std::chrono::local_seconds;
using std::chrono::minutes;
using std::chrono::sys_seconds;
using std::chrono::weekday;

constexpr std::array<std::string_view, 7> day_names{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                    "Thursday", "Friday", "Saturday"};
constexpr Millis every_min = minutes{1};
constexpr Millis every_max = days{366};
// A last run that is further in the future than this was dated by a wrong clock.
constexpr Millis clock_step_max = hours{1};

// Parses a time such as "02:00".
std::optional<minutes> time_of_day(std::string_view text) {
  if (text.size() != 5 || text[2] != ':') return std::nullopt;
  const int hour = digits_at(text, 0, 2), minute = digits_at(text, 3, 2);
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59) return std::nullopt;
  return hours{hour} + minutes{minute};
}

}  // namespace

Result<Schedule> Schedule::parse(std::string_view text, ZonePtr zone) {
  Schedule schedule;
  schedule.zone_ = std::move(zone);
  std::string_view time = text;
  if (const std::size_t space = text.find(' '); space != std::string_view::npos) {
    const auto* const name = std::find(day_names.begin(), day_names.end(), text.substr(0, space));
    if (name != day_names.end())
      schedule.day_ = weekday{static_cast<unsigned>(name - day_names.begin())};
    time = schedule.day_ ? text.substr(space + 1) : "";
  }
  if (const auto at = time_of_day(time)) {
    schedule.at_ = *at;
    return schedule;
  }
  const auto every = config::parse_duration(text);
  if (every && *every >= every_min && *every <= every_max) {
    schedule.every_ = *every;
    return schedule;
  }
  return fail(Errc::invalid_argument,
              "'" + std::string{text} +
                  "' is not a valid schedule. Expected a weekly time (\"Monday 02:00\"), a daily "
                  "time (\"02:00\") or an interval of at least 1m (\"6h\")");
}

WallTime Schedule::next(WallTime after) const {
  if (every_ != Millis{}) return after + every_;
  const auto second = floor<std::chrono::seconds>(after);
  const local_seconds local_time{(second + zone_->offset_at(second)).time_since_epoch()};
  // Start with the previous day, because after a large change of the UTC offset its scheduled time
  // may still be later than `after`.
  for (local_days day = floor<days>(local_time) - days{1};; day += days{1}) {
    const sys_seconds moment = zone_->moment_of(day + at_);
    if (moment > after && (!day_ || weekday{day} == *day_)) return moment;
  }
}

WallTime Due::next(WallTime now) {
  if (last_ == WallTime{} || last_ > now + clock_step_max) last_ = now;
  return schedule_.next(last_);
}

}  // namespace mainstay::services
