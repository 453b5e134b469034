// An index key is a tag byte for the value's type, followed by the encoded value. For a string,
// that is its text, so the key of a time is the tag and text such as "2026-11-30T08:00:00+01:00".
//
// A TimeParts describes how a time is written. Its `separators` are the characters between the
// numbers, such as "--" for a plain date and "--T::" for a date with a time of day. Its `zone` is
// empty if the text has no UTC offset. A "clock" is the date and time as written, without regard to
// the offset.
//
// The warnings do not scan the index. They sample it with a few calls of `seek`.
#include "runtime/api/index_bounds.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/text/damage.hpp"

namespace mainstay::api {

namespace {

// The first byte of the index key of a number and of a string.
constexpr char number_key_tag = '\x04', text_key_tag = '\x05';
// The lengths of a key up to the end of the date and of the minutes, including the tag.
constexpr std::size_t day_key_bytes = 11, minute_key_bytes = 17;
constexpr int samples_per_digit = 16, years_sampled_max = 200;
// No two time zones differ by more than this. A stored time that is further from a bound therefore
// compares correctly with it in any format.
constexpr std::chrono::hours zone_distance_max{26};

// Returns the date or time that the key holds. Returns nullopt if the key is truncated, or is not
// an ISO 8601 date with an optional time after 'T' or a space.
std::optional<TimeParts> time_in_key(std::string_view key) {
  if (!key.starts_with(text_key_tag) || key.size() >= record::index_value_bytes_max) return {};
  auto time = time_parts_of(key.substr(1));
  if (!time || !time->is_time_of_day()) return {};
  for (const std::string_view form : {"--T::", "-- ::"})
    if (form.starts_with(time->separators)) return time;
  return {};
}

bool is_plain_day(const TimeParts& time) {
  return time.separators == "--";
}

bool has_iso_clock(const TimeParts& time) {
  return time.separators.starts_with("--T");
}

Millis clock_as_written(const TimeParts& time) {
  return time.unix_time() + time.offset;
}

// Returns the common prefix of all index keys for times in this second. If the seconds are 00, they
// are left out, because a stored time may omit them.
std::string key_of_clock(Millis clock) {
  const auto day = std::chrono::floor<std::chrono::days>(clock);
  const std::chrono::year_month_day date{std::chrono::sys_days{day}};
  // The character ':' sorts after all digits, and so after all dates.
  if (date.year() > std::chrono::year{9999}) return {text_key_tag, ':'};
  const auto second = (clock - day).count() / 1000;
  const std::string key =
      fmt::format("{}{:04}-{:02}-{:02}T{:02}:{:02}:{:02}", text_key_tag,
                  static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                  static_cast<unsigned>(date.day()), second / 3600, second / 60 % 60, second % 60);
  return key.substr(0, second % 60 == 0 ? minute_key_bytes : key.size());
}

// Returns true if the two values are compared as times, and false if they are compared as text. To
// be compared as times, both or neither must have a zone, and the stored offset must be UTC or the
// bound's offset. With any other offset, matching keys could lie anywhere within two days, which is
// too much to scan. A bound without a time of day is compared as text, because programs use it to
// end a range before that day.
bool compares_as_time(const TimeParts& stored, const TimeParts& bound) {
  return has_iso_clock(bound) && (has_iso_clock(stored) || is_plain_day(stored)) &&
         stored.zone.empty() == bound.zone.empty() &&
         (stored.offset.count() == 0 || stored.offset == bound.offset);
}

// Returns true if comparing the two values as text can give a different result than comparing them
// as times.
bool spelling_misleads(const TimeParts& stored, const TimeParts& bound, bool is_upper) {
  if (stored.zone.empty() != bound.zone.empty() || stored.offset != bound.offset) return true;
  // With equal offsets, only different formats on the same day can mislead. For example, the upper
  // bound "2026-11-30" excludes "2026-11-30T08:00". As a lower bound, a plain date correctly
  // includes the whole day.
  return stored.date == bound.date && stored.separators != bound.separators &&
         (is_upper || !is_plain_day(bound));
}

// Returns true if the index has text that cannot be an ISO 8601 date. Each iteration skips all keys
// of one year.
bool has_undated_text(const SeekIndex& seek) {
  // This starts at the first string that is not empty.
  std::string key = seek({text_key_tag, '\x01'});
  for (int i = 0; i < years_sampled_max && !key.empty(); ++i) {
    // After the tag byte, an ISO date has four digits and a '-'.
    if (key.size() < 6 || key[5] != '-' || !all_digits(key.substr(1, 4))) return true;
    // Three more samples look for a month without the leading zero, as in 2026-9-5. Such a date
    // sorts directly after "2026-", "2026-1" or "2026-2", where 2026 stands for the current key's
    // year.
    for (const char* month : {"-", "-1", "-2"})
      if (const std::string one = seek(key.substr(0, 5) + month);
          !one.empty() && text::is_local_date(std::string_view{one}.substr(1)))
        return true;
    // The character '.' follows '-' in ASCII, so this finds the first key after the year.
    key = seek(key.substr(0, 5) + '.');
  }
  return false;
}

}  // namespace

IndexBound::IndexBound(json::Value scalar)
    : value_{std::move(scalar)},
      key_{record::index_key(value_).value_or("")},
      time_{time_in_key(key_)} {}

std::string IndexBound::first_key() const {
  if (!time_ || !has_iso_clock(*time_)) return key_;
  // A stored time is comparable if it is in UTC or has the bound's offset, so the range starts at
  // the earlier of these two spellings. For the bound 09:00+01:00, these are 08:00Z and
  // 09:00+01:00, and the range starts at 08:00. At midnight, it starts at the plain date, which
  // sorts first.
  const std::string key = key_of_clock(std::min(time_->unix_time(), clock_as_written(*time_)));
  return key.substr(0, key.ends_with("T00:00") ? day_key_bytes : key.size());
}

std::string IndexBound::last_key() const {
  if (!time_ || !has_iso_clock(*time_)) return key_;
  // The bound has two spellings, in UTC and with its own offset. The range ends after all keys in
  // the minute of the later one.
  return key_of_clock(std::max(time_->unix_time(), clock_as_written(*time_)))
             .substr(0, minute_key_bytes) +
         '\x7f';
}

std::strong_ordering IndexBound::order_of(std::string_view key,
                                          const std::function<json::Value()>& whole) const {
  // exact() returns the value by which two times are compared: the milliseconds, and then the
  // digits of the fraction of a second without trailing zeros.
  const auto exact = [](const TimeParts& time) {
    return std::pair{time.unix_time().count(),
                     time.fraction.substr(0, time.fraction.find_last_not_of('0') + 1)};
  };
  if (time_)
    if (const auto stored = time_in_key(key); stored && compares_as_time(*stored, *time_))
      return exact(*stored) <=> exact(*time_);
  if (key == key_ && key.size() >= record::index_value_bytes_max)
    return record::compare_scalars(whole(), value_);
  return key.compare(key_) <=> 0;
}

std::string IndexBound::warning(const SeekIndex& seek, bool is_equality, bool is_upper) const {
  if (value_.is(json::Type::null)) return {};
  if (std::string found = type_warning(seek, is_equality); !found.empty()) return found;
  if (std::string found = time_warning(seek, is_upper); !found.empty()) return found;
  // The conditional expression chooses between two tests:
  //
  // - If the bound is an ISO date, or a month such as 2026-11, warn if the index has other text.
  // - Otherwise, warn if the bound of a range is a date in a local format, such as 30/11/2026.
  if (time_ || time_in_key(key_ + "-01")
          ? has_undated_text(seek)
          : !is_equality && key_.starts_with(text_key_tag) && text::is_local_date(value_.text()))
    return "doubt: the bound is a date, but the query compares text that is not in the form "
           "2026-11-30. Write all values and bounds in that form";
  return is_equality ? "" : digits_warning(seek);
}

// Warns if the bound's JSON type differs from that of stored values.
std::string IndexBound::type_warning(const SeekIndex& seek, bool is_equality) const {
  const bool is_text = value_.is(json::Type::string);
  // An equality query first looks for the same value in the other type, such as 42 for "42".
  if (is_equality) {
    const json::Value other_type_value = is_text
                                             ? json::parse(value_.text()).value_or(json::Value{})
                                             : json::Value::string(json::to_text(value_));
    const std::string key = record::index_key(other_type_value).value_or("");
    if ((!is_text || other_type_value.is(json::Type::number) ||
         other_type_value.is(json::Type::boolean)) &&
        seek(key) == key)
      return fmt::format("{}: the index has this value as {}, which the query does not match",
                         seek(key_) == key_ ? "doubt" : "mismatch",
                         is_text ? "a number or a boolean" : "text");
  }
  // has() tells whether the index has any value of a type. `has_own` is for the bound's type.
  const auto has = [&seek](char tag) { return seek({tag}).starts_with(tag); };
  if (!has(is_text ? number_key_tag : text_key_tag)) return {};
  const bool has_own = has(key_.front());
  if (has_own && is_equality) return {};
  return fmt::format("{}: {}. All text sorts after all numbers. Use one type for bounds and values",
                     has_own || is_equality ? "doubt" : "mismatch",
                     is_text ? "a bound is text, but the index has numbers"
                             : "the index has text, but a bound is not text");
}

bool IndexBound::is_digits() const {
  return value_.is(json::Type::string) && json::is_number(value_.text());
}

std::string IndexBound::order_warning(std::string_view key) const {
  if (!is_digits() || !key.starts_with(text_key_tag) || !json::is_number(key.substr(1)) ||
      (json::number_of(key.substr(1)) <=> json::number_of(value_.text())) ==
          (key.compare(key_) <=> 0))
    return {};
  return "doubt: the range compares digits as text, in which 9 sorts after 10. To compare amounts, "
         "store numbers";
}

// Samples the first few strings that start with each digit or '-', and returns the first warning of
// order_warning().
std::string IndexBound::digits_warning(const SeekIndex& seek) const {
  if (!is_digits()) return {};
  for (const char first : std::string_view{"-0123456789"}) {
    const std::string start{text_key_tag, first};
    std::string key = seek(start);
    for (int i = 0; i < samples_per_digit && key.starts_with(start); ++i) {
      if (std::string found = order_warning(key); !found.empty()) return found;
      key = seek(record::after_index_key(key));
    }
  }
  return {};
}

std::string IndexBound::blank_warning(const SeekIndex& seek) const {
  for (const json::Value& blank : {json::Value{}, json::Value::string("")})
    if (const std::string key = record::index_key(blank).value_or("");
        key < key_ && seek(key) == key)
      return "doubt: the range includes records whose field is empty or null. To leave them out, "
             "give a lower bound";
  return {};
}

// Warns if stored times near the bound are compared with it as text, and the result may be wrong.
// It samples the index at several distances from the bound, because another zone shifts the text by
// some hours. The warning is a "mismatch" if the bound has a zone and all samples lack one, or the
// reverse. Otherwise, or if any sample is a plain date, it is a "doubt".
std::string IndexBound::time_warning(const SeekIndex& seek, bool is_upper) const {
  if (!time_) return {};
  const TimeParts& bound = *time_;
  std::string example;
  bool is_mismatch = true;
  for (const int hours : {-26, -13, -6, -2, -1, 0, 1, 2, 6, 13}) {
    const std::string clock_key = key_of_clock(clock_as_written(bound) + std::chrono::hours{hours});
    for (const std::string& key : {seek(clock_key.substr(0, day_key_bytes)), seek(clock_key)}) {
      const auto stored = time_in_key(key);
      if (!stored ||
          std::chrono::abs(clock_as_written(*stored) - clock_as_written(bound)) > zone_distance_max)
        continue;
      if (is_plain_day(*stored) || stored->zone.empty() == bound.zone.empty()) is_mismatch = false;
      if (!compares_as_time(*stored, bound) && spelling_misleads(*stored, bound, is_upper))
        example = key.substr(1);
    }
  }
  if (example.empty()) return {};
  return fmt::format(
      "{}: the index has times such as {}, which are compared with {} as text. Give the bound in "
      "the form of the stored times",
      is_mismatch ? "mismatch" : "doubt", example, value_.text());
}

}  // namespace mainstay::api
