// Schedules for backups and drills. A schedule is weekly ("Monday 02:00") or daily ("02:00") in a
// time zone, or a fixed interval ("6h"). This code does no I/O.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::services {

class Schedule {
 public:
  // Errors: invalid_argument, with a message that describes the expected formats.
  static Result<Schedule> parse(std::string_view text, ZonePtr zone);

  // Returns the first scheduled time after `after`. A daily time occurs exactly once a day, even if
  // a daylight saving change repeats or skips it.
  WallTime next(WallTime after) const;

 private:
  Millis every_{};  // The interval, or zero for a weekly or daily schedule.
  std::optional<std::chrono::weekday> day_;
  std::chrono::minutes at_{};
  ZonePtr zone_;
};

// Tracks when a scheduled job is due. Any number of missed runs leads to a single catch-up run.
class Due {
 public:
  // `last` is the time of the last run. If it is zero, the schedule starts at the first call of
  // next().
  Due(Schedule schedule, WallTime last) : schedule_{std::move(schedule)}, last_{last} {}

  bool is_due(WallTime now) { return next(now) <= now; }
  // Records a run. Repeating the call with the same time has no effect, so it does not undo
  // next()'s correction of a time in the future.
  void done(WallTime at) {
    if (at != reported_) reported_ = last_ = at;
  }
  // Returns the time of the next run. A last run that is dated far in the future counts as having
  // happened at `now`, so that a wrong clock does not delay the schedule.
  WallTime next(WallTime now);

 private:
  Schedule schedule_;
  // `last_` is the time from which the next run is computed. `reported_` is the last argument of
  // done().
  WallTime last_, reported_{};
};

}  // namespace mainstay::services
