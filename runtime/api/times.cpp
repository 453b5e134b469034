#include "runtime/api/times.hpp"

#include <chrono>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::api {

namespace {

using std::chrono::sys_days;

constexpr std::uint64_t day_ms = 24ULL * 3600 * 1000;
// The calendar repeats itself after 400 years.
constexpr int cycle_years = 400;
constexpr std::chrono::days cycle_length{146'097};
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
  constexpr std::size_t seconds_end = 19;
  const int written_year = text.size() > seconds_end ? digits_at(text, 0, 4) : 0;
  if (written_year < 1970) return refused();
  // time_of() ends with the year 2261, but a token may be valid until 9999.
  const int cycles = (written_year - 1800) / cycle_years;
  const std::string moved =
      std::to_string(written_year - cycles * cycle_years).append(text.substr(4));
  const std::string local = moved.substr(0, seconds_end);
  const auto time = mainstay::time_of(moved), as_utc = mainstay::time_of(local + "Z");
  // A time such as 25:61 does not come back as it was written.
  if (!time || !as_utc || !lower(mainstay::time_text(*as_utc)).starts_with(lower(local)))
    return refused();
  const Millis millis =
      std::chrono::floor<Millis>(time->time_since_epoch()) + cycles * cycle_length;
  if (millis < Millis{0} || millis >= year_10000) return refused();
  return static_cast<std::uint64_t>(millis.count());
}

}  // namespace mainstay::api
