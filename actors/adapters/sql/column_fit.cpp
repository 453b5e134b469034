#include "actors/adapters/sql/column_fit.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <format>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"

namespace mainstay::adapters::sql {

namespace {

// No column type can hold a number with a larger exponent.
constexpr long exponent_max = 1'000'000;
constexpr std::size_t bigint_digits = 19;
constexpr long money_scale = 2;
// The fractional digits of a second if the type specifies no precision.
constexpr long second_digits = 6;

// A type's name and its modifiers. For example, "timestamp(3) without time zone" has the name
// "timestamp without time zone" and the limit 3.
struct ColumnType {
  std::string name;
  std::vector<long> limits;
};

ColumnType column_type(std::string_view text) {
  const auto open = text.find('(');
  const auto close = text.find(')');
  if (open == std::string_view::npos || close == std::string_view::npos || close < open)
    return {std::string{text}, {}};
  ColumnType type{std::string{text.substr(0, open)}, {}};
  type.name += text.substr(close + 1);
  const char* at = text.data() + open;
  const char* const end = text.data() + close;
  while (at < end) {
    const auto [next, error] = std::from_chars(at + 1, end, type.limits.emplace_back());
    if (error != std::errc{}) break;
    at = next;
  }
  return type;
}

// A normalized decimal number with the value digits × 10^exponent. `digits` has no leading or
// trailing zeros, and is empty for zero.
struct Amount {
  bool negative = false;
  std::string digits;
  long exponent = 0;

  bool operator==(const Amount&) const = default;
};

std::optional<Amount> amount_of(std::string_view text) {
  Amount amount;
  if (text.starts_with('-') || text.starts_with('+')) {
    amount.negative = text.front() == '-';
    text.remove_prefix(1);
  }
  if (const auto e = text.find_first_of("eE"); e != std::string_view::npos) {
    std::string_view power = text.substr(e + 1);
    if (power.starts_with('+')) power.remove_prefix(1);
    const char* const end = power.data() + power.size();
    const auto [next, error] = std::from_chars(power.data(), end, amount.exponent);
    if (error != std::errc{} || next != end || std::abs(amount.exponent) > exponent_max)
      return std::nullopt;
    text = text.substr(0, e);
  }
  const auto point = text.find('.');
  amount.digits = text.substr(0, point);
  if (point != std::string_view::npos) {
    amount.digits += text.substr(point + 1);
    amount.exponent -= static_cast<long>(text.size() - point - 1);
  }
  if (amount.digits.empty() || !all_digits(amount.digits)) return std::nullopt;
  amount.digits.erase(0, amount.digits.find_first_not_of('0'));
  if (amount.digits.empty()) return Amount{};
  for (; amount.digits.back() == '0'; ++amount.exponent) amount.digits.pop_back();
  return amount;
}

// Returns whether `amount` is unchanged after a round trip through the floating-point type T.
template <class T>
bool survives_round_trip(const Amount& amount) {
  const std::string text =
      fmt::format("{}{}e{}", amount.negative ? "-" : "",
                  amount.digits.empty() ? "0" : amount.digits, amount.exponent);
  T value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc{} && amount_of(fmt::format("{}", value)) == amount;
}

Failure rounds() {
  return fail(Errc::invalid_argument, "would round the value");
}

// Returns the amount without a fraction or exponent, such as "12" for "12.000". A number that is
// too long for any integer type is returned as it is, for the server to reject.
Result<std::string> whole_number(const Amount& amount, std::string_view value) {
  if (amount.exponent < 0) return fail(Errc::invalid_argument, "accepts only whole numbers");
  if (amount.digits.empty()) return std::string{"0"};
  const auto zeros = static_cast<std::size_t>(amount.exponent);
  if (amount.digits.size() + zeros > bigint_digits) return std::string{value};
  return (amount.negative ? "-" : "") + amount.digits + std::string(zeros, '0');
}

Result<std::string> exact_number(const ColumnType& type, std::string_view value) {
  const auto amount = amount_of(value);
  if (!amount) return std::string{value};
  if (type.name == "smallint" || type.name == "integer" || type.name == "bigint")
    return whole_number(*amount, value);
  // The second limit of numeric(p,s) is the number of decimal places that the column stores.
  if (type.name == "numeric" && type.limits.size() == 2 && amount->exponent < -type.limits[1] &&
      !amount->digits.empty())
    return rounds();
  if (type.name == "money" && amount->exponent < -money_scale) return rounds();
  if (type.name == "real" && !survives_round_trip<float>(*amount)) return rounds();
  if (type.name == "double precision" && !survives_round_trip<double>(*amount)) return rounds();
  return std::string{value};
}

Result<std::string> exact_characters(const ColumnType& type, std::string_view value) {
  std::string_view counted = value;
  // The type character(n) pads with spaces, so trailing spaces do not count.
  if (type.name == "character") counted = value.substr(0, value.find_last_not_of(' ') + 1);
  // Count UTF-8 code points by skipping the continuation bytes.
  const auto characters = std::count_if(counted.begin(), counted.end(),
                                        [](unsigned char byte) { return (byte & 0xC0U) != 0x80U; });
  if (!type.limits.empty() && characters > type.limits[0])
    return fail(Errc::invalid_argument,
                fmt::format("accepts at most {} characters", type.limits[0]));
  return std::string{value};
}

// The parts of "2026-11-28T09:00:00.5+02:00".
struct MomentText {
  bool has_date = false;
  std::string_view clock;   // For example, "09:00:00.5". Empty if there is no time of day.
  std::string_view offset;  // For example, "+02:00".
};

// Splits a date or time into its parts. The time of day starts at the digits before the first
// colon. Any text before it, other than a single "T", is a date.
MomentText moment_text(std::string_view text) {
  std::size_t begin = text.find(':');
  if (begin != std::string_view::npos) {
    while (begin > 0 && is_digit(text[begin - 1])) --begin;
  } else {
    begin = text.find('T');  // The ISO 8601 basic format, as in 20261128T090000.
    if (begin == std::string_view::npos || begin == 0 || !is_digit(text[begin - 1]))
      return {true, {}, {}};
    ++begin;
  }
  // The colon belongs to the offset of a date without a time, as in 2026-11-28+02:00.
  if (begin > 0 && (text[begin - 1] == '+' || text[begin - 1] == '-'))
    return {true, {}, text.substr(begin - 1)};
  const std::size_t end = std::min(text.find_first_not_of("0123456789:.", begin), text.size());
  std::string_view offset = text.substr(end);
  while (offset.starts_with(' ')) offset.remove_prefix(1);
  return {begin > 1, text.substr(begin, end - begin), offset};
}

// Returns whether the text after a time of day names a zone.
bool names_zone(std::string_view offset) {
  return !offset.empty() && lower(offset) != "am" && lower(offset) != "pm";
}

struct ZonedText {
  std::string local;  // For example, "2026-03-01T07:05:00.5".
  std::chrono::minutes offset;
};

// Returns what the clocks of `zone` show at this time. Errors: `lacks_zone`.
Result<ZonedText> shown_in(const Zone* zone, const TimeParts& time) {
  if (zone == nullptr)
    return fail(lacks_zone,
                "may drop the offset from UTC. Add the time zone of the database to [settings], as "
                "in zone = \"Europe/Berlin\" or zone = \"UTC\"");
  const std::chrono::sys_seconds moment{std::chrono::floor<std::chrono::seconds>(time.unix_time())};
  const auto offset = std::chrono::round<std::chrono::minutes>(zone->offset_at(moment));
  std::string local = std::format("{:%FT%T}", moment + offset);
  if (!time.fraction.empty()) local.append(".").append(time.fraction);
  return ZonedText{std::move(local), offset};
}

// Removes the digits of a second that exceed the column's precision. The server would round them,
// which can move a time into the next day.
std::string within_precision(const ColumnType& type, std::string text) {
  const std::string_view clock = moment_text(text).clock;
  const std::size_t point = clock.find('.');
  if (point == std::string_view::npos) return text;
  const auto digits =
      static_cast<std::size_t>(type.limits.empty() ? second_digits : type.limits[0]);
  const std::size_t kept = std::min(clock.size(), digits == 0 ? point : point + 1 + digits);
  text.erase(static_cast<std::size_t>(clock.data() - text.data()) + kept, clock.size() - kept);
  return text;
}

// Returns whether the server's DateStyle setting decides the meaning of a date, as it does for
// "01.02.2026" and "10-Nov-12". A date is unambiguous if it starts with a four-digit year, or if it
// has both a four-digit year and a month name.
bool depends_on_date_style(std::string_view value) {
  constexpr std::array months{"jan", "feb", "mar", "apr", "may", "jun",
                              "jul", "aug", "sep", "oct", "nov", "dec"};
  constexpr std::size_t year_digits = 4, short_date_digits = 6;
  std::vector<std::size_t> runs;  // The length of each run of digits.
  for (std::size_t i = 0; i < value.size(); ++i) {
    if (!is_digit(value[i])) continue;
    if (i == 0 || !is_digit(value[i - 1])) runs.push_back(0);
    ++runs.back();
  }
  // A first run of four or more digits starts with the year, as in 2026-01-31 or 20260131. Six
  // digits, as in 260131, have only a two-digit year.
  if (runs.empty() || (runs[0] >= year_digits && runs[0] != short_date_digits)) return false;
  const std::string text = lower(value);
  const auto is_named = [&text](const char* month) { return text.find(month) != text.npos; };
  return std::ranges::none_of(months, is_named) || std::ranges::count(runs, year_digits) == 0;
}

// Checks a value for a date, time or timestamp column. The prefix "time " (with the space) matches
// only the types for a time of day.
Result<std::string> exact_moment(const ColumnType& type, std::string_view value, const Zone* zone) {
  if (!type.name.starts_with("time ") && depends_on_date_style(value))
    return fail(Errc::invalid_argument,
                "would guess the order of day, month and year. Convert the field to an ISO date "
                "with $date in the mapping");
  const MomentText moment = moment_text(value);
  const auto lacks = [](const char* what) {
    return fail(Errc::invalid_argument, std::string{"cannot store the "} + what);
  };
  if (type.name == "date") {
    // A time of day of all zeros is midnight, which a date column may drop.
    if (moment.clock.find_first_of("123456789") != std::string_view::npos)
      return lacks("time of day");
    return std::string{value};
  }
  if (type.name.starts_with("time ") && moment.has_date) return lacks("date");
  if (!type.name.ends_with("without time zone") || !names_zone(moment.offset))
    return within_precision(type, std::string{value});
  const auto time = time_parts_of(value);
  if (!time || !time->is_time_of_day()) return lacks("offset from UTC");
  TRY_ASSIGN(ZonedText shown, shown_in(zone, *time));
  return within_precision(type, std::move(shown.local));
}

}  // namespace

Result<std::string> exact_text(std::string_view type_text, std::string_view value,
                               const Zone* zone) {
  constexpr std::array numbers{"smallint", "integer", "bigint",          "numeric",
                               "money",    "real",    "double precision"};
  constexpr std::array moments{"date", "timestamp without time zone", "timestamp with time zone",
                               "time without time zone", "time with time zone"};
  const ColumnType type = column_type(type_text);
  if (std::ranges::contains(numbers, type.name)) return exact_number(type, value);
  if (std::ranges::contains(moments, type.name)) return exact_moment(type, value, zone);
  if (type.name == "character varying" || type.name == "character")
    return exact_characters(type, value);
  return std::string{value};
}

Result<std::string> untyped_text(std::string_view value, const Zone* zone) {
  const auto time = time_parts_of(value);
  if (!time || !time->ends_as_rfc3339 || !time->is_time_of_day()) return std::string{value};
  TRY_ASSIGN(const ZonedText shown, shown_in(zone, *time));
  if (shown.offset == time->offset) return std::string{value};
  return std::format("{}{}{:%R}", shown.local, shown.offset.count() < 0 ? '-' : '+',
                     std::chrono::abs(shown.offset));
}

}  // namespace mainstay::adapters::sql
