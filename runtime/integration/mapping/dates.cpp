#include "runtime/integration/mapping/dates.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/mapping/signs.hpp"

namespace mainstay::integration {

namespace {

using std::chrono::local_seconds;
using std::chrono::seconds;

// The specifiers that identify an instant regardless of the time zone.
constexpr std::string_view needs_offset = "zsQ";

Failure bad_date(std::string what) {
  return fail(Errc::invalid_argument, std::move(what));
}

std::string quoted_date(std::string_view given) {
  return "'" + std::string{given.substr(0, 48)} + "' ";
}

// Parses RFC 3339. It also accepts a space instead of the "T", and a missing offset.
std::optional<DateParts> by_standard(std::string_view text, bool date_is_enough) {
  static const DatePattern date = known_pattern("%Y-%m-%d");
  static const DatePattern time = known_pattern("%Y-%m-%d %H:%M:%S");
  constexpr std::size_t date_size = 10, time_size = 19, digits_most = 9;
  const auto read = [](const DatePattern& pattern, std::string_view from) {
    auto parts = pattern.read(from);
    return parts ? std::optional{*std::move(parts)} : std::nullopt;
  };
  if (date_is_enough && text.size() == date_size) return read(date, text);
  std::string front{text.substr(0, time_size)};
  if (front.size() < time_size) return std::nullopt;
  if (front[date_size] == 'T' || front[date_size] == 't') front[date_size] = ' ';
  auto parts = read(time, front);
  if (!parts || parts->hour > 23) return std::nullopt;
  text.remove_prefix(time_size);
  if (!text.empty() && (text.front() == '.' || text.front() == ',')) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789", 1), text.size());
    parts->fraction = text.substr(1, end - 1);
    if (end == 1 || end > digits_most + 1) return std::nullopt;
    text.remove_prefix(end);
  }
  if (text.empty()) return parts;
  const auto offset = offset_of(text);
  if (!offset) return std::nullopt;
  parts->offset = *offset;
  return parts;
}

bool is_valid_date_time(const DateParts& parts) {
  const std::chrono::year_month_day date{
      std::chrono::year{parts.year}, std::chrono::month{parts.month}, std::chrono::day{parts.day}};
  const bool end_of_day = parts.hour == 24 && parts.minute == 0 && parts.second == 0;
  return date.ok() && (parts.hour < 24 || end_of_day) && parts.minute < 60 && parts.second < 60;
}

// Returns the local time that the fields denote, ignoring their offset.
local_seconds local_time_in(const DateParts& parts) {
  const std::chrono::local_days day{std::chrono::year{parts.year} /
                                    std::chrono::month{parts.month} / std::chrono::day{parts.day}};
  return day + seconds{(parts.hour * 60 + parts.minute) * 60 + parts.second};
}

// Returns the local date and time at `moment` for the given UTC offset.
DateParts parts_at(std::chrono::sys_seconds moment, seconds offset) {
  const auto local = moment + offset;
  const auto day = std::chrono::floor<std::chrono::days>(local);
  const std::chrono::year_month_day date{day};
  const std::chrono::hh_mm_ss time{local - day};
  return {static_cast<int>(date.year()),
          static_cast<unsigned>(date.month()),
          static_cast<unsigned>(date.day()),
          static_cast<unsigned>(time.hours().count()),
          static_cast<unsigned>(time.minutes().count()),
          static_cast<unsigned>(time.seconds().count()),
          {},
          offset,
          true};
}

// Consumes an integer with an optional sign from the front of `text`.
std::optional<std::int64_t> take_signed(std::string_view& text) {
  if (text.starts_with('+')) text.remove_prefix(1);
  std::int64_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(rest - text.data()));
  return number;
}

// Interprets the number after the milliseconds in /Date(...)/ as a .NET offset (HHMM). An offset
// that is not a whole hour is accepted only if a time zone uses it. For example, 0530 can be
// India's offset, but 0120 is taken to be OData's 120 minutes.
std::optional<seconds> dotnet_offset(std::int64_t number) {
  constexpr std::int64_t fractional[] = {-930, -430, -330, -230, 330,  430,  530,
                                         545,  630,  845,  930,  1030, 1245, 1345};
  if (number % 100 != 0 &&
      std::find(std::begin(fractional), std::end(fractional), number) == std::end(fractional))
    return std::nullopt;
  return seconds{(number / 100 * 60 + number % 100) * 60};
}

// Interprets the number after the milliseconds in /Date(...)/ as an OData offset in minutes. -330
// is excluded, because no time zone is 330 minutes west of UTC.
std::optional<seconds> odata_offset(std::int64_t number) {
  if (number % 15 != 0 || std::abs(number) > 14 * 60 || number == -330) return std::nullopt;
  return seconds{60 * number};
}

// Parses /Date(MILLISECONDS)/ or /Date(MILLISECONDS+OFFSET)/. In OData 2, the offset is in minutes,
// and the milliseconds count from 1970 on a clock with that offset. In .NET, the offset is HHMM,
// and the milliseconds are UTC. If both interpretations are possible, `zone` selects one. A value
// without an offset is local time in `zone` if `is_local` is set, and UTC otherwise. Returns
// nullopt if the text has another format.
Result<std::optional<DateParts>> by_odata(std::string_view text, const ZonePtr& zone,
                                          bool is_local) {
  constexpr std::int64_t year_0 = -62'167'219'200'000, year_10000 = 253'402'300'800'000;
  if (text.starts_with('\\')) text.remove_prefix(1);
  if (!text.starts_with("/Date(")) return std::optional<DateParts>{};
  text.remove_prefix(6);
  const auto count = take_signed(text);
  const bool has_offset = text.starts_with('+') || text.starts_with('-');
  // A .NET offset is a sign and exactly four digits.
  const bool has_four_digits = text.find(')') == 5;
  const auto number = has_offset ? take_signed(text) : std::optional<std::int64_t>{0};
  if (!count || !number || (text != ")/" && text != ")\\/") || *count < year_0 ||
      *count >= year_10000 || *number < -1'400 || *number > 1'400)
    return std::optional<DateParts>{};
  // Both formats are tried on the offset. "+0100" can only be .NET, and "+0060" only OData. "+0300"
  // is 3 hours in .NET but 300 minutes in OData, so the sender's zone must decide.
  const std::chrono::sys_time<std::chrono::milliseconds> shown{std::chrono::milliseconds{*count}};
  const auto whole = std::chrono::floor<seconds>(shown);
  auto dotnet = has_four_digits ? dotnet_offset(*number) : std::nullopt;
  const auto odata = odata_offset(*number);
  if (dotnet && odata && *number != 0) {
    if (zone && zone->offset_at(whole - *odata) == *odata)
      dotnet.reset();
    else if (!zone || zone->offset_at(whole) != *dotnet)
      return bad_date(
          fmt::format("has an ambiguous UTC offset, which means {0} minutes in OData 2, but "
                      "{1}:{2:02} hours in "
                      ".NET. Set \"zone\" or \"offset\" in the rule to the sender's time zone",
                      *number, *number / 100, std::abs(*number) % 100));
  }
  DateParts parts = parts_at(whole, dotnet.value_or(seconds{0}));
  parts.fraction = fmt::format("{:03}", (shown - whole).count());
  if (!dotnet && odata) parts.offset = *odata;
  if (!has_offset && zone && is_local) parts.offset.reset();
  return std::optional{std::move(parts)};
}

Result<DateParts> parts_read(std::string_view text, const DateForm& form) {
  if (form.pattern) {
    auto parts = form.pattern->read(text);
    // A pattern for Unix milliseconds (%Q) also accepts them as /Date(...)/.
    if (parts || !form.pattern->has("Q")) return parts;
    TRY_ASSIGN(auto odata, by_odata(text, form.zone, false));
    return odata ? Result<DateParts>{*std::move(odata)} : parts;
  }
  const bool date_is_enough = form.as && !form.as->has_time();
  auto parts = by_standard(text, date_is_enough);
  if (!parts) {
    TRY_ASSIGN(parts, by_odata(text, form.zone, true));
  }
  if (!parts)
    return bad_date(std::string{"is not in the format "} +
                    (date_is_enough ? "2026-11-22" : "2026-11-22T22:47:05Z"));
  return *std::move(parts);
}

// Returns whether the date can be reformatted without a time zone conversion. The output pattern
// must not need an offset. In addition, either no output zone is set, or the input is a date
// without a time.
bool stays_as_it_is(const DateForm& form, bool has_time) {
  return form.as && !form.as->has(needs_offset) && (!form.as_zone || !has_time);
}

}  // namespace

DatePattern known_pattern(std::string_view text) {
  auto pattern = DatePattern::parse(text);
  ASSERT(pattern.has_value());
  return *std::move(pattern);
}

Result<void> check_form(const DateForm& form) {
  if (form.as && form.as->has("E"))
    return bad_date(
        "%E (spreadsheet date number) can be used only to read dates, not to write them");
  if (!form.pattern) return {};
  const DatePattern& pattern = *form.pattern;
  const bool whole =
      pattern.has("sQE") || (pattern.has("Yy") && pattern.has("mb") && pattern.has("d"));
  if (!whole)
    return bad_date(
        "the pattern does not describe a complete date. Include %Y, %m and %d, or use %s");
  if (!form.zone && !pattern.has(needs_offset) && !stays_as_it_is(form, pattern.has_time()))
    return bad_date(
        "the pattern has no UTC offset (%z). Set \"zone\" to a time zone such as "
        "\"Europe/Berlin\", or set \"offset\"");
  return {};
}

Result<std::string> date_text(std::string_view given, const DateForm& form, bool* is_guess) {
  const std::string plain = plain_signs(given);
  const auto parts = parts_read(trimmed(plain), form);
  if (!parts) return bad_date(quoted_date(given) + parts.error().message);
  return converted_date(given, *parts, form, is_guess);
}

Result<std::string> converted_date(std::string_view given, const DateParts& parts,
                                   const DateForm& form, bool* is_guess) {
  if (!is_valid_date_time(parts)) return bad_date(quoted_date(given) + "is not a valid date");
  if (stays_as_it_is(form, parts.has_time)) return form.as->write(parts);
  if (!parts.offset && !form.zone)
    return bad_date(quoted_date(given) +
                    "has no UTC offset. Set \"zone\" or \"offset\" in the rule");
  const local_seconds local = local_time_in(parts);
  const std::chrono::sys_seconds moment =
      parts.offset ? std::chrono::sys_seconds{local.time_since_epoch() - *parts.offset}
                   : form.zone->moment_of(local);
  // The result is a guess in two cases. A clock change may have skipped the local time, so that the
  // UTC offset that the conversion assumed is not in effect at `moment`. Or a clock change may
  // repeat the local time with another offset.
  if (is_guess != nullptr && !parts.offset && parts.has_time && (!form.as || form.as->has_time())) {
    const seconds assumed = local.time_since_epoch() - moment.time_since_epoch();
    const seconds later = form.zone->offset_at(moment + std::chrono::hours{3});
    *is_guess = form.zone->offset_at(moment) != assumed ||
                (later != assumed && form.zone->offset_at(moment + assumed - later) == later);
  }
  seconds offset{0};
  if (form.as)
    offset = form.as_zone ? form.as_zone->offset_at(moment)
                          : local.time_since_epoch() - moment.time_since_epoch();
  DateParts written = parts_at(moment, offset);
  if (written.year < 0 || written.year > 9999)
    return bad_date(quoted_date(given) + "is not a valid date");
  written.fraction = parts.fraction;
  if (form.as) return form.as->write(written);
  static const DatePattern utc = known_pattern("%Y-%m-%dT%H:%M:%S");
  return utc.write(written) + (written.fraction.empty() ? "" : "." + written.fraction) + "Z";
}

}  // namespace mainstay::integration
