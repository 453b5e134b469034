#include "runtime/tool/restore/restore_time.hpp"

#include <ctime>
#include <optional>
#include <string>

namespace mainstay::tool {

namespace {

using std::chrono::minutes;
using std::chrono::seconds;

// What is left of a text that is read from its beginning.
class TimeText {
 public:
  explicit TimeText(std::string_view text) : rest_{text} {}

  bool ended() const { return rest_.empty(); }
  // Whether one of these characters came, which it passes over.
  bool take(std::string_view any) {
    const bool is_next = !rest_.empty() && any.find(rest_.front()) != std::string_view::npos;
    if (is_next) rest_.remove_prefix(1);
    return is_next;
  }
  // A number of so many digits; -1: there is none.
  int number(std::size_t digits) {
    int number = 0;
    for (std::size_t i = 0; i < digits; ++i) {
      if (i >= rest_.size() || rest_[i] < '0' || rest_[i] > '9') return -1;
      number = 10 * number + (rest_[i] - '0');
    }
    rest_.remove_prefix(digits);
    return number;
  }

 private:
  std::string_view rest_;
};

struct ClockTime {
  std::chrono::year_month_day date;
  seconds of_day{};
  Millis part{};
  std::optional<minutes> zone;  // ahead of UTC; nothing: the machine's
};

// ".25": 250; further digits than three count as none.
std::optional<Millis> part_of(TimeText& text) {
  if (!text.take(".,")) return Millis{0};
  int millis = text.number(1) * 100;
  if (millis < 0) return std::nullopt;
  for (const int unit : {10, 1, 0, 0, 0, 0, 0, 0}) {
    const int digit = text.number(1);
    if (digit < 0) break;
    millis += unit * digit;
  }
  return Millis{millis};
}

// Nothing at the end is the machine's zone.
bool take_zone(TimeText& text, ClockTime& time) {
  text.take(" ");
  if (text.ended()) return true;
  if (text.take("Zz")) {
    time.zone = minutes{0};
    return text.ended();
  }
  const bool is_ahead = text.take("+");
  if (!is_ahead && !text.take("-")) return false;
  const int hour = text.number(2);
  text.take(":");
  const int minute = text.number(2);
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59) return false;
  time.zone = minutes{(is_ahead ? 1 : -1) * (60 * hour + minute)};
  return text.ended();
}

std::optional<ClockTime> read_time(TimeText text) {
  const int year = text.number(4);
  const bool dashes = text.take("-");
  const int month = text.number(2);
  const int day = dashes && text.take("-") ? text.number(2) : -1;
  const int hour = text.take("Tt ") ? text.number(2) : -1;
  const int minute = text.take(":") ? text.number(2) : -1;
  const bool has_seconds = text.take(":");
  const int second = has_seconds ? text.number(2) : 0;
  const auto part = has_seconds ? part_of(text) : Millis{0};
  // The clocks that are compared with it begin in 1970, and nanoseconds end in 2262.
  if (year < 1970 || year > 2261 || month < 1 || day < 1 || hour < 0 || hour > 23 || minute < 0 ||
      minute > 59 || second < 0 || second > 59 || !part)
    return std::nullopt;
  ClockTime time;
  time.date = {std::chrono::year{year}, std::chrono::month{static_cast<unsigned>(month)},
               std::chrono::day{static_cast<unsigned>(day)}};
  time.of_day = std::chrono::hours{hour} + minutes{minute} + seconds{second};
  time.part = *part;
  if (!time.date.ok() || !take_zone(text, time)) return std::nullopt;
  return time;
}

// In the machine's zone, with or without daylight saving time; nothing: its clocks never say so.
std::optional<std::time_t> unix_time(const ClockTime& time, bool saving) {
  std::tm wanted{};
  wanted.tm_year = static_cast<int>(time.date.year()) - 1900;
  wanted.tm_mon = static_cast<int>(static_cast<unsigned>(time.date.month())) - 1;
  wanted.tm_mday = static_cast<int>(static_cast<unsigned>(time.date.day()));
  wanted.tm_sec = static_cast<int>(time.of_day.count() % 60);
  wanted.tm_min = static_cast<int>(time.of_day.count() / 60 % 60);
  wanted.tm_hour = static_cast<int>(time.of_day.count() / 3600);
  wanted.tm_isdst = saving ? 1 : 0;
  std::tm shown = wanted;
  const std::time_t found = std::mktime(&shown);  // which writes what the clocks say then
  const bool same = shown.tm_hour == wanted.tm_hour && shown.tm_min == wanted.tm_min &&
                    shown.tm_mday == wanted.tm_mday && shown.tm_isdst == wanted.tm_isdst;
  return same ? std::optional{found} : std::nullopt;
}

}  // namespace

Result<WallTime> parse_time(std::string_view text) {
  const auto time = read_time(TimeText{text});
  const std::string given = "'" + std::string{text} + "'";
  if (!time)
    return fail(
        Errc::invalid_argument,
        given +
            " is not a valid time. Use the form \"2036-05-04 14:05\" or 2036-05-04T14:05:00+01:00");
  if (time->zone)
    return WallTime{std::chrono::sys_days{time->date}.time_since_epoch() + time->of_day +
                    time->part - *time->zone};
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
  return WallTime{seconds{standard ? *standard : *saving} + time->part};
}

}  // namespace mainstay::tool
