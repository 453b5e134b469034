// An index key is a tag byte for the value's type, followed by the encoded value. For a string,
// that is its text, so the key of a time is the tag and text such as "2026-11-30T08:00:00+01:00".
//
// A TimeParts describes how a time is written. Its `separators` are the characters between the
// numbers, such as "--" for a plain date and "--T::" for a date with a time of day. Its `zone` is
// empty if the text has no UTC offset. A "clock" is the date and time as written, without regard to
// the offset.
//
// The checks do not scan the index. They sample it with a few calls of `seek`.
#include "runtime/api/index_bounds.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/local_date.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::api {

namespace {

// The first byte of the index keys of each type. The key of a boolean has no further bytes.
constexpr char false_key_tag = '\x02', true_key_tag = '\x03';
constexpr char number_key_tag = '\x04', text_key_tag = '\x05';
// The lengths of a key up to the end of the date and of the minutes, including the tag.
constexpr std::size_t day_key_bytes = 11, minute_key_bytes = 17;
constexpr int samples_per_digit = 16, texts_sampled_max = 200;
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

// Returns true if the two values are compared as times, and false if they are compared as text. A
// stored day counts as its midnight in the bound's zone.
bool compares_as_time(const TimeParts& stored, const TimeParts& bound) {
  return !is_plain_day(bound) &&
         (is_plain_day(stored) || stored.zone.empty() == bound.zone.empty());
}

// Returns true if the index has text that may be a date in another form than that of ISO 8601. Only
// text without digits is certainly no date.
bool has_local_date(const SeekIndex& seek) {
  const auto is_local = [](std::string_view key) {
    return !key.empty() && is_local_date(key.substr(1));
  };
  // This starts at the first string that is not empty.
  std::string key = seek({text_key_tag, '\x01'});
  for (int i = 0; i < texts_sampled_max && !key.empty(); ++i) {
    // After the tag byte, an ISO date has four digits and a '-'.
    if (key.size() < 6 || key[5] != '-' || !all_digits(key.substr(1, 4))) {
      if (std::ranges::any_of(key, is_digit)) return true;
      key = seek(record::after_index_key(key));
      continue;
    }
    // Three more samples look for a month without the leading zero, as in 2026-9-5. Such a date
    // sorts directly after "2026-", "2026-1" or "2026-2", where 2026 stands for the current key's
    // year.
    for (const char* month : {"-", "-1", "-2"})
      if (is_local(seek(key.substr(0, 5) + month))) return true;
    // The character '.' follows '-' in ASCII, so this finds the first key after the year.
    key = seek(key.substr(0, 5) + '.');
  }
  return false;
}

// Returns those of the first few strings with each leading digit or '-' that spell a number.
std::vector<std::string> sampled_digit_keys(const SeekIndex& seek) {
  std::vector<std::string> keys;
  for (const char first : std::string_view{"-0123456789"}) {
    const std::string start{text_key_tag, first};
    std::string key = seek(start);
    for (int i = 0; i < samples_per_digit && key.starts_with(start); ++i) {
      if (json::is_number(std::string_view{key}.substr(1))) keys.push_back(key);
      key = seek(record::after_index_key(key));
    }
  }
  return keys;
}

}  // namespace

IndexBound::IndexBound(json::Value scalar, const SeekIndex& seek)
    : value_{std::move(scalar)},
      key_{record::index_key(value_).value_or("")},
      time_{time_in_key(key_)} {
  if (!time_ || is_plain_day(*time_)) return;
  is_wide_ = !has_iso_clock(*time_) || std::ranges::any_of(times_nearby(seek), [this](auto& one) {
    const TimeParts& stored = one.first;
    return !is_plain_day(stored) && (!has_iso_clock(stored) || (stored.offset.count() != 0 &&
                                                                stored.offset != time_->offset));
  });
}

// It samples the index at several distances from the bound, because another zone shifts the text by
// some hours.
std::vector<std::pair<TimeParts, std::string>> IndexBound::times_nearby(
    const SeekIndex& seek) const {
  std::vector<std::pair<TimeParts, std::string>> times;
  const Millis clock = clock_as_written(*time_);
  for (const int hours : {-26, -13, -6, -2, -1, 0, 1, 2, 6, 13}) {
    const std::string clock_key = key_of_clock(clock + std::chrono::hours{hours});
    for (const std::string& key : {seek(clock_key.substr(0, day_key_bytes)), seek(clock_key)})
      if (auto stored = time_in_key(key);
          stored && std::chrono::abs(clock_as_written(*stored) - clock) <= zone_distance_max)
        times.emplace_back(*std::move(stored), key.substr(1));
  }
  return times;
}

std::string IndexBound::first_key() const {
  if (!time_ || is_plain_day(*time_)) return key_;
  if (is_wide_)
    return key_of_clock(clock_as_written(*time_) - zone_distance_max).substr(0, day_key_bytes);
  // The stored times are in UTC or have the bound's offset, so the range starts at
  // the earlier of these two spellings. For the bound 09:00+01:00, these are 08:00Z and
  // 09:00+01:00, and the range starts at 08:00. At midnight, it starts at the plain date, which
  // sorts first.
  const std::string key = key_of_clock(std::min(time_->unix_time(), clock_as_written(*time_)));
  return key.substr(0, key.ends_with("T00:00") ? day_key_bytes : key.size());
}

std::string IndexBound::last_key() const {
  if (!time_ || is_plain_day(*time_)) return key_;
  if (is_wide_)
    return key_of_clock(clock_as_written(*time_) + zone_distance_max).substr(0, day_key_bytes) +
           '\x7f';
  // The bound has two spellings, in UTC and with its own offset. The range ends after all keys in
  // the minute of the later one.
  return key_of_clock(std::max(time_->unix_time(), clock_as_written(*time_)))
             .substr(0, minute_key_bytes) +
         '\x7f';
}

std::string IndexBound::first_key_of_kind() const {
  if (value_.is(json::Type::number)) return {number_key_tag};
  if (value_.is(json::Type::boolean)) return {false_key_tag};
  if (value_.is(json::Type::null)) return {};
  return std::min(first_key(), std::string{text_key_tag, time_ ? '0' : '\x01'});
}

std::string IndexBound::last_key_of_kind() const {
  if (value_.is(json::Type::number))
    return number_key_tag + std::string(record::index_value_bytes_max, '\xff');
  if (value_.is(json::Type::boolean)) return {true_key_tag};
  return time_ ? std::string{text_key_tag, '9', '\x7f'} : "\xff";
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
    if (auto stored = time_in_key(key); stored && compares_as_time(*stored, *time_)) {
      if (is_plain_day(*stored)) stored->offset = time_->offset;
      return exact(*stored) <=> exact(*time_);
    }
  if (key == key_ && key.size() >= record::index_value_bytes_max)
    return record::compare_scalars(whole(), value_);
  return key.compare(key_) <=> 0;
}

std::string IndexBound::mismatch_as_value(const SeekIndex& seek) const {
  if (time_) return time_mismatch(seek, true);
  if (!value_.is(json::Type::string) || seek(key_) == key_) return {};
  const json::Value literal = json::parse(value_.text()).value_or(json::Value{});
  if (!literal.is(json::Type::number) && !literal.is(json::Type::boolean)) return {};
  const std::string key = record::index_key(literal).value_or("");
  if (seek(key) != key) return {};
  return fmt::format(
      "the query asks for the text \"{0}\", but the index has the {1} {0}. To find both, give the "
      "value without quotes",
      value_.text(), literal.is(json::Type::number) ? "number" : "boolean");
}

std::string IndexBound::mismatch_in_range(const SeekIndex& seek, bool is_upper) const {
  if (value_.is(json::Type::null)) return {};
  if (std::string found = type_mismatch(seek); !found.empty()) return found;
  if (std::string found = time_mismatch(seek, is_upper); !found.empty()) return found;
  // An ISO date, or a month such as 2026-11, does not sort with dates such as 30/11/2026. Those do
  // not even sort with each other.
  if (time_ || time_in_key(key_ + "-01")
          ? has_local_date(seek)
          : value_.is(json::Type::string) && is_local_date(value_.text()))
    return "the range would compare dates with text that is not in the form 2026-11-30. Write all "
           "values and bounds in that form";
  return {};
}

// All text sorts after all numbers. That is wrong for a range if the index has only the other type,
// or if it has numbers in both types.
std::string IndexBound::type_mismatch(const SeekIndex& seek) const {
  const bool has_numbers = seek({number_key_tag}).starts_with(number_key_tag);
  const bool has_text = !seek({text_key_tag, '\x01'}).empty();
  if (value_.is(json::Type::string)) {
    if (!has_numbers || (has_text && !is_digits())) return {};
    return fmt::format(
        "the bound \"{}\" is text, but the index has numbers. Give a number without "
        "quotes, and with a decimal point",
        value_.text());
  }
  if (!has_text) return {};
  const std::string bound = json::to_text(value_);
  const bool is_number = value_.is(json::Type::number);
  const std::string first = seek({false_key_tag});
  if (is_number ? !has_numbers : first.front() > true_key_tag)
    return fmt::format(
        "the bound {0} is not text, but the index has text. To compare text, put the "
        "bound in quotes, as in \"{0}\"",
        bound);
  if (!is_number) return {};
  const std::vector<std::string> digits = sampled_digit_keys(seek);
  if (digits.empty()) return {};
  return fmt::format(
      "the index has both numbers and text such as \"{}\", which a range cannot "
      "compare. Store all these values as numbers",
      digits.front().substr(1));
}

bool IndexBound::is_digits() const {
  return value_.is(json::Type::string) && json::is_number(value_.text());
}

std::string IndexBound::digits_mismatch(const SeekIndex& seek,
                                        const std::vector<std::string>& more) const {
  std::vector<std::string> keys = sampled_digit_keys(seek);
  keys.insert(keys.end(), more.begin(), more.end());
  for (const std::string& key : keys) {
    const std::string stored = key.substr(1);
    if (key.starts_with(text_key_tag) && json::is_number(stored) &&
        (json::number_of(stored) <=> json::number_of(value_.text())) != (key.compare(key_) <=> 0))
      return fmt::format(
          "the texts \"{}\" and \"{}\" sort differently than their numbers. To compare "
          "amounts, store numbers. To compare as text anyway, append a space to the upper bound, "
          "or add the upper bound ~",
          stored, value_.text());
  }
  return {};
}

// A time with a zone and one without name no common instant. An upper bound that is a day may mean
// the start or the end of that day.
std::string IndexBound::time_mismatch(const SeekIndex& seek, bool is_upper) const {
  if (!time_) return {};
  for (const auto& [stored, example] : times_nearby(seek)) {
    if (is_plain_day(stored)) continue;
    if (stored.zone.empty() != time_->zone.empty() ||
        (is_upper && is_plain_day(*time_) && stored.date == time_->date))
      return fmt::format(
          "the index has times such as {}, which cannot be compared with {}. Give "
          "the bound in the form of the stored times",
          example, value_.text());
  }
  return {};
}

}  // namespace mainstay::api
