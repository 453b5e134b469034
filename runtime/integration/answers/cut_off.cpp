#include "runtime/integration/answers/cut_off.hpp"

namespace mainstay::answers {

Result<CutOff> cut_off_of(const std::string& at, const std::string& zone) {
  using namespace std::chrono;
  const bool is_month = at.size() == std::string_view{"2026-11"}.size();
  auto time = time_parts_of(is_month ? at + "-01" : at);
  if (!time || !time->is_time_of_day() || time->date.year() < year{1970} ||
      time->date.year() > year{2200})
    return fail(Errc::invalid_argument,
                "'" + at +
                    "' is not a valid time. Use a month (2026-11), a day (2026-11-30) or a "
                    "time (2026-11-30T18:00:00+08:00) in the years 1970 to 2200");
  if (time->zone.empty() && zone.empty())
    return fail(Errc::invalid_argument, "the end of '" + at +
                                            "' depends on the time zone. Set "
                                            "'zone' to the plant's zone, such as Asia/Shanghai");
  CutOff cut_off;
  TRY_ASSIGN(cut_off.zone, find_zone(zone.empty() ? time->zone : zone));
  // A date, or a month that was completed above, has only its two hyphens as separators.
  const bool is_date = time->separators.size() == 2;
  if (is_month)
    time->date += months{1};
  else if (is_date)
    time->date = sys_days{time->date} + days{1};
  // A given time belongs to the period, so the exclusive end is 1 ms later.
  cut_off.until = cut_off.moment_of(*time) + Millis{is_date ? 0 : 1};
  return cut_off;
}

}  // namespace mainstay::answers
