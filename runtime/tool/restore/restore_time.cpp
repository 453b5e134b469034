#include "runtime/tool/restore/restore_time.hpp"

#include <ctime>
#include <optional>
#include <string>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::tool {

namespace {

// Returns true if the text had a date and a time of day that a WallTime can represent.
bool is_restore_time(const TimeParts& time) {
  using std::chrono::year;
  // `separators` holds the characters between the numbers, such as "--T:" for 2036-05-04T14:05. A
  // "T" or a space must separate the date from the time.
  const std::string form = lower(time.separators);
  // The system clock starts in 1970, and a 64-bit count of nanoseconds overflows in 2262.
  return (form.starts_with("--t:") || form.starts_with("-- :")) && time.is_time_of_day() &&
         time.date.year() >= year{1970} && time.date.year() <= year{2261};
}

// Converts a local time to Unix time. `saving` selects daylight saving time or standard time.
// Returns nullopt if the machine's time zone has no such time.
std::optional<std::time_t> unix_time(const TimeParts& time, bool saving) {
  std::tm wanted{};
  wanted.tm_year = static_cast<int>(time.date.year()) - 1900;
  wanted.tm_mon = static_cast<int>(static_cast<unsigned>(time.date.month())) - 1;
  wanted.tm_mday = static_cast<int>(static_cast<unsigned>(time.date.day()));
  wanted.tm_sec = time.second;
  wanted.tm_min = time.minute;
  wanted.tm_hour = time.hour;
  wanted.tm_isdst = saving ? 1 : 0;
  std::tm shown = wanted;
  // mktime() normalizes `shown` to the actual local time. If that changes a field, the wanted time
  // does not exist with this daylight saving setting.
  const std::time_t found = std::mktime(&shown);
  const bool same = shown.tm_hour == wanted.tm_hour && shown.tm_min == wanted.tm_min &&
                    shown.tm_mday == wanted.tm_mday && shown.tm_isdst == wanted.tm_isdst;
  return same ? std::optional{found} : std::nullopt;
}

}  // namespace

Result<WallTime> parse_time(std::string_view text) {
  const auto time = time_parts_of(text);
  const std::string given = "'" + std::string{text} + "'";
  if (!time || !is_restore_time(*time))
    return fail(
        Errc::invalid_argument,
        given +
            " is not a valid time. Use the form \"2036-05-04 14:05\" or 2036-05-04T14:05:00+01:00");
  if (!time->zone.empty()) return WallTime{time->unix_time()};
  const auto standard = unix_time(*time, false);
  const auto saving = unix_time(*time, true);
  if (standard && saving)
    return fail(Errc::invalid_argument,
                given +
                    " is ambiguous, because it occurred twice when daylight saving time ended. Add "
                    "the UTC offset, such as +01:00");
  if (!standard && !saving)
    return fail(Errc::invalid_argument, given +
                                            " does not exist in this time zone, because the clocks "
                                            "went forward for daylight saving time");
  // mktime() returns whole seconds. `unix_time()` of the parts is in milliseconds, and supplies the
  // fraction.
  return WallTime{std::chrono::seconds{standard ? *standard : *saving} + time->unix_time() % 1000};
}

}  // namespace mainstay::tool
