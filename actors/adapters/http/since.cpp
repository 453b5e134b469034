#include "actors/adapters/http/since.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <format>
#include <optional>
#include <regex>
#include <string_view>
#include <tuple>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/mapping/clock_changes.hpp"
#include "runtime/integration/mapping/dates.hpp"

namespace mainstay::adapters {

namespace {

using std::chrono::seconds;

// A parsed time with the details of its format, so that it can be printed in the same way.
struct FormattedTime {
  std::chrono::sys_seconds local;
  std::string_view dash;  // The separator in the date, which is "-", "/" or "".
  std::string fraction;   // The digits of the fractional seconds.
  // The separator between the date and the time of day, or "" if there is none.
  std::string between;
  bool has_time = false;
  bool has_seconds = false;
  std::string zone;  // For example, "Z", "+01:00" or "".
  seconds offset{0};

  auto moment() const { return std::tuple{local - offset, fraction}; }
};

std::optional<FormattedTime> parse_time(const std::string& text) {
  // A compact time such as 20261231T235900Z is first rewritten with separators.
  static const std::regex in_one_run{
      R"(((?:19|20)\d\d)(\d\d)(\d\d)(T?)(?:(\d\d)(\d\d)(\d\d))?(Z?))"};
  static const std::regex separators{"[-/]{2}([T ]::?)?"};
  if (text.size() > 64) return std::nullopt;
  std::smatch run;
  const bool is_run = std::regex_match(text, run, in_one_run);
  const auto parts =
      time_parts_of(is_run ? run.format(run[5].matched ? "$1-$2-$3T$5:$6:$7" : "$1-$2-$3") : text);
  if (!parts || !std::regex_match(parts->separators, separators) || parts->hour > 24 ||
      parts->minute > 59 || parts->second > 60)
    return std::nullopt;
  FormattedTime time;
  time.offset = parts->offset;
  time.local =
      std::chrono::sys_seconds{std::chrono::floor<seconds>(parts->unix_time())} + time.offset;
  if (!is_run) time.dash = text[4] == '-' ? "-" : "/";
  time.between = is_run ? run.str(4) : parts->separators.substr(2, 1);
  // `separators` holds the characters between the numbers, such as "--T::" for a time with seconds.
  time.has_time = parts->separators.size() >= 4;
  time.has_seconds = parts->separators.size() == 5;
  time.fraction = parts->fraction.substr(0, parts->fraction.find_last_not_of('0') + 1);
  time.zone = is_run ? run.str(8) : parts->zone;
  return time;
}

std::string to_text(const FormattedTime& time) {
  const std::string dash{time.dash}, colon = dash.empty() ? "" : ":";
  std::string pattern = "%Y" + dash + "%m" + dash + "%d" + time.between;
  if (time.has_time) pattern += "%H" + colon + "%M";
  if (time.has_seconds) pattern += colon + "%S";
  return std::vformat("{:" + pattern + "}", std::make_format_args(time.local)) + time.zone;
}

// Converts a duration to the unit of a Unix time with this many digits.
std::int64_t units_in(std::size_t digits, Millis time) {
  if (digits <= 11) return time.count() / 1'000;
  if (digits <= 14) return time.count();
  return time.count() * (digits <= 17 ? 1'000 : 1'000'000);
}

}  // namespace

Result<void> check_since(const std::string& since) {
  static const std::regex other_forms{
      R"(\d{1,2}[./-]\d{1,2}[./-]\d{2,4}.*|/Date\(.*|\w{3,9},? .*\d\d:\d\d:\d\d.*|\d{4}/\d{1,2}/.*)"};
  if (since.size() > 64 || parse_time(since) || !std::regex_match(since, other_forms)) return {};
  return fail(Errc::invalid_argument,
              "since_field: '" + since +
                  "' has a time format that cannot be sorted. Choose a field that contains an ISO "
                  "8601 time (such as 2026-12-31T23:59:00Z) or an increasing number");
}

bool is_later(const std::string& a, const std::string& b) {
  if (is_whole_number(a) && is_whole_number(b) && a.size() != b.size()) return a.size() > b.size();
  const auto left = parse_time(a);
  const auto right = left ? parse_time(b) : std::nullopt;
  return right ? left->moment() > right->moment() : a > b;
}

std::string earlier(const std::string& since, Millis by) {
  if (by.count() <= 0) return since;
  if (auto time = parse_time(since)) {
    time->local -= time->has_time ? std::chrono::ceil<seconds>(by)
                                  : seconds{std::chrono::ceil<std::chrono::days>(by)};
    return to_text(*time);
  }
  const std::string whole = since.substr(0, since.find('.'));
  const bool is_number =
      is_whole_number(whole) && (whole == since || is_whole_number(since.substr(whole.size() + 1)));
  if (!is_number || whole.size() > 19) return since;
  std::int64_t number = 0;
  std::from_chars(whole.data(), whole.data() + whole.size(), number);
  return std::to_string(std::max<std::int64_t>(0, number - units_in(whole.size(), by)));
}

std::optional<std::pair<std::string, std::string>> period_to_repeat(const std::string& since,
                                                                    Millis overlap) {
  const auto time = parse_time(since);
  if (!time || !time->has_time || !time->zone.empty()) return std::nullopt;
  const auto period =
      integration::clock_change_around(std::chrono::local_seconds{time->local.time_since_epoch()},
                                       std::chrono::ceil<seconds>(overlap));
  if (!period) return std::nullopt;
  FormattedTime begin = *time, end = *time;
  begin.local = std::chrono::sys_seconds{period->begin.time_since_epoch()};
  end.local = std::chrono::sys_seconds{period->end.time_since_epoch()};
  return std::pair{to_text(begin), to_text(end)};
}

std::string sortable_since(const std::string& since, const std::string& example) {
  if (!since.starts_with("/Date(") && !since.starts_with("\\/Date(")) return since;
  auto time = integration::date_text(since, {});
  // In a value such as /Date(1740988800000+0300)/, the offset has two interpretations. OData
  // subtracts it from the time, and .NET ignores it. The interpretation with the earlier result is
  // used, so that no change is skipped. For a positive offset, that is OData's, which date_text()
  // applies if the offset has three digits. For a negative offset, it is .NET's, so the offset is
  // removed.
  if (const std::size_t end = since.find(')'); !time && end != since.npos && end > 11) {
    std::string earlier = since;
    if (since.compare(end - 5, 2, "+0") == 0) earlier.erase(end - 4, 1);
    if (since.compare(end - 5, 2, "-0") == 0) earlier.erase(end - 5, 5);
    time = integration::date_text(earlier, {});
  }
  if (!time) return since;
  const auto like = parse_time(example);
  const bool has_zone =
      like ? !like->zone.empty() : since.find_first_of("+-", since.find('(') + 2) != since.npos;
  if (time->ends_with(".000Z")) time->erase(time->size() - 5, 4);
  if (!has_zone) time->pop_back();
  return *std::move(time);
}

HighWater::HighWater(WallTime now, std::optional<seconds> offset, const std::string& known)
    : now_millis_{std::chrono::floor<Millis>(now.time_since_epoch()).count()},
      // The larger the assumed offset, the earlier the instant that a local time denotes. With
      // UTC+14, the largest offset in use, only times that are in the future in every zone are
      // ignored.
      offset_{offset.value_or(std::chrono::hours{14})} {
  // `known` only serves to set `has_unix_times_`, so its value is discarded again.
  add(known);
  past_.clear();
  left_out_.clear();
}

// Returns how far the value lies in the future. Returns nullopt for a token, and for a number that
// is too small to be a Unix time after 2001.
std::optional<Millis> HighWater::ahead(const std::string& since) const {
  constexpr std::size_t unix_digits_min = 10;
  if (const auto time = parse_time(since)) {
    const seconds moment =
        time->local.time_since_epoch() - (time->zone.empty() ? offset_ : time->offset);
    return moment - Millis{now_millis_};
  }
  const std::string whole = since.substr(0, since.find('.'));
  if (!is_whole_number(whole) || whole.size() < unix_digits_min) return std::nullopt;
  // Seconds have 10 digits, and each finer unit has three more.
  if ((whole.size() - unix_digits_min) % 3 != 0 || whole.size() > 19) return Millis::max();
  return seconds{std::stoll(whole.substr(0, unix_digits_min))} - Millis{now_millis_};
}

void HighWater::add(const std::string& since) {
  constexpr Millis date_resolution{1'000};  // The resolution of the HTTP Date header.
  const auto lead = ahead(since);
  const bool is_future = lead && *lead > date_resolution;
  has_unix_times_ = has_unix_times_ || (lead && !is_future && !parse_time(since));
  std::string& greatest = is_future ? left_out_ : past_;
  if (is_later(since, greatest)) greatest = since;
}

// Returns true if `left_out_`, the greatest value that seems to lie in the future, is really a
// large counter and must not be ignored. A number counts as a time only if another number in the
// same list was a plausible Unix time.
bool HighWater::left_out_is_counter() const {
  return !left_out_.empty() && !has_unix_times_ && !parse_time(left_out_);
}

std::string HighWater::value() const {
  return left_out_is_counter() && is_later(left_out_, past_) ? left_out_ : past_;
}

std::string HighWater::future(Millis margin) const {
  const bool is_far = !left_out_is_counter() && ahead(left_out_).value_or(Millis{0}) >= margin;
  return is_far && is_later(left_out_, past_) ? left_out_ : "";
}

std::optional<std::int64_t> millis_since_1970(const std::string& text) {
  constexpr std::size_t seconds_digits_max = 11;
  constexpr std::size_t digits_max = 14;
  if (is_whole_number(text)) {
    if (text.size() > digits_max) return std::nullopt;
    const std::int64_t number = std::stoll(text);
    return text.size() > seconds_digits_max ? number : number * 1'000;
  }
  const auto time = parse_time(text);
  if (!time || !time->has_time || time->zone.empty()) return std::nullopt;
  return (time->local - time->offset).time_since_epoch().count() * 1'000;
}

}  // namespace mainstay::adapters
