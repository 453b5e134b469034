#include "runtime/base/time_text.hpp"

#include <clocale>
#include <cstdio>
#include <ctime>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay {

std::string time_text(WallTime time) {
  const auto millis = std::chrono::floor<Millis>(time);
  const auto day = std::chrono::floor<std::chrono::days>(millis);
  const std::chrono::year_month_day date{day};
  const std::chrono::hh_mm_ss clock{millis - day};
  char out[64];
  std::snprintf(
      out, sizeof out, "%04d-%02u-%02uT%02ld:%02ld:%02ld.%03ldZ", static_cast<int>(date.year()),
      static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
      static_cast<long>(clock.hours().count()), static_cast<long>(clock.minutes().count()),
      static_cast<long>(clock.seconds().count()), static_cast<long>(clock.subseconds().count()));
  return out;
}

std::string utc_text(std::chrono::sys_seconds time, const char* format) {
  // A library that is loaded later, such as an ODBC driver, may change the program's locale.
  static auto* const english = ::newlocale(LC_ALL_MASK, "C", nullptr);
  const std::time_t seconds = time.time_since_epoch().count();
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  char out[128];
  return {out, ::strftime_l(out, sizeof out, format, &parts, english)};
}

std::string utc_text(WallTime time, const char* format) {
  return utc_text(std::chrono::floor<std::chrono::seconds>(time), format);
}

namespace {

// Parses a zone of the form "", "Z", "+01", "+0100" or "+01:00".
std::optional<std::chrono::minutes> utc_offset_of(std::string_view zone) {
  if (zone.empty() || zone == "Z" || zone == "z") return std::chrono::minutes{0};
  const std::size_t size = zone.size();
  if (zone[0] != '+' && zone[0] != '-') return std::nullopt;
  if (size != 3 && size != 5 && (size != 6 || zone[3] != ':')) return std::nullopt;
  const int hours = digits_at(zone, 1, 2), minutes = size == 3 ? 0 : digits_at(zone, size - 2, 2);
  if (hours < 0 || hours > 23 || minutes < 0 || minutes > 59) return std::nullopt;
  return std::chrono::minutes{(zone[0] == '-' ? -1 : 1) * (hours * 60 + minutes)};
}

}  // namespace

Millis TimeParts::unix_time() const {
  return std::chrono::sys_days{date}.time_since_epoch() - offset +
         std::chrono::seconds{(hour * 60 + minute) * 60 + second} +
         Millis{digits_at(fraction + "000", 0, 3)};
}

std::optional<TimeParts> time_parts_of(std::string_view text) {
  if (text.size() < 4) return std::nullopt;
  TimeParts time;
  const int year = digits_at(text, 0, 4);
  int month = 0, day = 0;
  text.remove_prefix(4);
  // Consumes one separator character and a two-digit number.
  const auto take = [&time, &text](int& number) {
    if (text.size() < 3) return false;
    time.separators += text[0];
    number = digits_at(text, 1, 2);
    text.remove_prefix(3);
    return number >= 0;
  };
  if (year < 0 || !take(month) || !take(day)) return std::nullopt;
  time.date = std::chrono::year{year} / month / day;
  if (!time.date.ok()) return std::nullopt;
  if (text.empty()) return time;
  if (!take(time.hour) || !take(time.minute)) return std::nullopt;
  // Seconds follow if the separator between the hour and the minute appears again.
  const bool has_seconds = text.starts_with(time.separators.back());
  if (has_seconds && !take(time.second)) return std::nullopt;
  const bool has_comma = text.starts_with(',');
  if (has_seconds && (has_comma || text.starts_with('.'))) {
    time.fraction = text.substr(1, text.find_first_not_of("0123456789", 1) - 1);
    if (time.fraction.empty()) return std::nullopt;
    text.remove_prefix(time.fraction.size() + 1);
  }
  time.zone = text.substr(text.starts_with(' ') ? 1 : 0);
  const auto offset = utc_offset_of(time.zone);
  if (!offset) return std::nullopt;
  time.offset = *offset;
  // The remaining text is the zone. RFC 3339 allows "Z" or "+01:00", without a space before it.
  time.ends_as_rfc3339 =
      has_seconds && !has_comma && time.zone == text && (text.size() == 1 || text.size() == 6);
  return time;
}

bool is_iso_time(std::string_view text) {
  return time_parts_of(text).has_value();
}

std::optional<WallTime> time_of(std::string_view text) {
  using std::chrono::year;
  const auto time = time_parts_of(text);
  if (!time || !time->ends_as_rfc3339) return std::nullopt;
  // A 64-bit count of nanoseconds covers only September 1677 to April 2262.
  if (time->date.year() < year{1678} || time->date.year() > year{2261}) return std::nullopt;
  return WallTime{time->unix_time()};
}

}  // namespace mainstay
