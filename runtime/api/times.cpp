#include "runtime/api/times.hpp"

#include <chrono>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::api {

namespace {

using std::chrono::sys_days;

constexpr std::uint64_t day_ms = 24ULL * 3600 * 1000;
constexpr Millis year_10000{253'402'300'800'000};

}  // namespace

std::string time_text(std::uint64_t millis) {
  const auto days = std::chrono::days{static_cast<std::int64_t>(millis / day_ms)};
  const std::chrono::year_month_day date{sys_days{days}};
  const std::uint64_t rest = millis % day_ms;
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     rest / 3'600'000, rest / 60'000 % 60, rest / 1000 % 60, rest % 1000);
}

Result<std::uint64_t> millis_of_time(std::string_view text) {
  const auto refused = [&] {
    return fail(Errc::invalid_argument, "'" + std::string{text} +
                                            "' is not a valid time. Use an RFC 3339 time, such as "
                                            "2036-01-01T00:00:00Z or 2036-01-01T08:00:00+08:00");
  };
  const auto time = time_parts_of(text);
  if (!time || !time->ends_as_rfc3339 || lower(time->separators) != "--t::" ||
      !time->is_time_of_day() || time->date.year() < std::chrono::year{1970})
    return refused();
  const Millis millis = time->unix_time();
  if (millis < Millis{0} || millis >= year_10000) return refused();
  return static_cast<std::uint64_t>(millis.count());
}

}  // namespace mainstay::api
