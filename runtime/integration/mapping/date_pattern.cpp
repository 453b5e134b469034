#include "runtime/integration/mapping/date_pattern.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_zone.hpp"

namespace mainstay::integration {

namespace {

using std::chrono::seconds;

constexpr std::array<std::string_view, 12> month_names = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                          "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
constexpr std::size_t fraction_digits_max = 9;
constexpr std::string_view digit_signs = "YymdHIMSfsQE";

// Consumes between `low` and `high` digits from the front of `text`, and returns their value.
std::optional<std::uint64_t> take_digits(std::string_view& text, std::size_t low,
                                         std::size_t high) {
  std::uint64_t value = 0;
  std::size_t count = 0;
  for (; count < high && count < text.size() && is_digit(text[count]); ++count)
    value = value * 10 + static_cast<std::uint64_t>(text[count] - '0');
  if (count < low) return std::nullopt;
  text.remove_prefix(count);
  return value;
}

// Consumes one of `words` from the front of `text`, ignoring case, and returns its index.
template <std::size_t count>
std::optional<unsigned> take_word(std::string_view& text,
                                  const std::array<std::string_view, count>& words) {
  // Setting bit 0x20 converts an ASCII letter to lower case.
  const auto same = [](char a, char b) { return (a | 0x20) == (b | 0x20); };
  for (unsigned i = 0; i < count; ++i) {
    const std::string_view front = text.substr(0, words[i].size());
    if (!std::equal(front.begin(), front.end(), words[i].begin(), words[i].end(), same)) continue;
    text.remove_prefix(front.size());
    return i;
  }
  return std::nullopt;
}

// Parses a text one pattern piece at a time. It holds the unread rest of the text and the fields
// parsed so far.
class PatternParser {
 public:
  explicit PatternParser(std::string_view text) : rest_{text} {}

  bool literal(char c) {
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }

  // Consumes the text for one specifier. `digits_min` is the minimum number of digits of a
  // two-digit field, such as the month.
  bool sign(char sign, std::size_t digits_min) {
    switch (sign) {
      case 'Y':
        return number(parts_.year, 4);
      case 'y':
        if (!number(parts_.year, 2)) return false;
        parts_.year += parts_.year <= 68 ? 2000 : 1900;
        return true;
      case 'm':
        return number(parts_.month, digits_min);
      case 'd':
        return number(parts_.day, digits_min);
      case 'H':
      case 'I':
        return number(parts_.hour, digits_min) &&
               (sign == 'H' || (parts_.hour >= 1 && parts_.hour <= 12));
      case 'M':
        return number(parts_.minute, digits_min);
      case 'S':
        return number(parts_.second, digits_min);
      case 'f':
        return fraction();
      case 'z':
        parts_.offset = take_offset(rest_);
        return parts_.offset.has_value();
      default:
        return word(sign);
    }
  }

  // Returns the parsed fields, or nothing if some text is left over.
  std::optional<DateParts> finished_parts() {
    if (!rest_.empty()) return std::nullopt;
    if (afternoon_) parts_.hour = parts_.hour % 12 + (*afternoon_ ? 12 : 0);
    return std::move(parts_);
  }

 private:
  template <class T>
  bool number(T& target, std::size_t digits_min) {
    const auto value = take_digits(rest_, digits_min, std::max<std::size_t>(digits_min, 2));
    if (value) target = static_cast<T>(*value);
    return value.has_value();
  }

  bool fraction() {
    const auto end = std::find_if_not(rest_.begin(), rest_.end(), is_digit);
    parts_.fraction.assign(rest_.begin(), end);
    rest_.remove_prefix(parts_.fraction.size());
    return !parts_.fraction.empty() && parts_.fraction.size() <= fraction_digits_max;
  }

  // Handles the remaining specifiers: %b, %p, %E, %s and %Q.
  bool word(char sign) {
    if (sign == 'b') {
      const auto month = take_word(rest_, month_names);
      if (month) parts_.month = *month + 1;
      return month.has_value();
    }
    if (sign == 'p') {
      constexpr std::array<std::string_view, 2> halves = {"AM", "PM"};
      const auto half = take_word(rest_, halves);
      if (half) afternoon_ = *half == 1;
      return half.has_value();
    }
    return sign == 'E' ? spreadsheet_day() : epoch(sign == 'Q');
  }

  void set(std::chrono::sys_seconds moment) {
    const auto day = std::chrono::floor<std::chrono::days>(moment);
    const std::chrono::year_month_day date{day};
    const auto rest = static_cast<unsigned>((moment - day).count());
    parts_.year = static_cast<int>(date.year());
    parts_.month = static_cast<unsigned>(date.month());
    parts_.day = static_cast<unsigned>(date.day());
    parts_.hour = rest / 3600;
    parts_.minute = rest / 60 % 60;
    parts_.second = rest % 60;
  }

  // Parses Unix time, in milliseconds (%Q) or seconds (%s).
  bool epoch(bool millis) {
    // A nonzero count of milliseconds below this value (March 1973) is rejected, because it is
    // probably a count of seconds.
    constexpr std::uint64_t millis_min = 100'000'000'000;
    const auto count = take_digits(rest_, 1, millis ? 14 : 11);
    if (!count || (millis && *count > 0 && *count < millis_min)) return false;
    set(std::chrono::sys_seconds{
        seconds{static_cast<std::int64_t>(millis ? *count / 1000 : *count)}});
    if (millis) parts_.fraction = fmt::format("{:03}", *count % 1000);
    parts_.offset = seconds{0};
    return true;
  }

  // Parses a spreadsheet date, which is the number of days since 30 December 1899. That origin is
  // correct only from March 1900 (day 61), because spreadsheets count a nonexistent 29 February
  // 1900.
  bool spreadsheet_day() {
    constexpr std::uint64_t first_valid_day = 61;
    // A fraction with this many digits, multiplied by 86,400, still fits in 64 bits.
    constexpr std::size_t digits_most = 14;
    const auto day = take_digits(rest_, 1, 7);
    if (!day || *day < first_valid_day) return false;
    seconds time{0};
    if (!rest_.empty() && (rest_.front() == '.' || rest_.front() == ',')) {
      rest_.remove_prefix(1);
      const std::size_t before = rest_.size();
      const auto part = take_digits(rest_, 1, digits_most);
      if (!part) return false;
      // The fraction of the day is `part` / `whole`. It is rounded to the nearest second.
      std::uint64_t whole = 1;
      for (std::size_t i = rest_.size(); i < before; ++i) whole *= 10;
      time = seconds{static_cast<std::int64_t>((*part * 86'400 + whole / 2) / whole)};
    }
    constexpr std::chrono::sys_days start =
        std::chrono::year{1899} / std::chrono::December / std::chrono::day{30};
    set(start + std::chrono::days{static_cast<std::int64_t>(*day)} + time);
    return true;
  }

  std::string_view rest_;
  DateParts parts_;
  std::optional<bool> afternoon_;
};

// Returns the Unix time of `parts` in seconds. A missing offset means UTC.
std::int64_t epoch_of(const DateParts& parts) {
  const std::chrono::sys_days day =
      std::chrono::year{parts.year} / std::chrono::month{parts.month} / std::chrono::day{parts.day};
  const seconds time{(parts.hour * 60 + parts.minute) * 60 + parts.second};
  return (day + time - parts.offset.value_or(seconds{0})).time_since_epoch().count();
}

std::string offset_text(seconds offset) {
  const auto minutes = std::abs(offset.count()) / 60;
  return fmt::format("{}{:02}:{:02}", offset.count() < 0 ? '-' : '+', minutes / 60, minutes % 60);
}

std::string sign_text(char sign, const DateParts& parts) {
  switch (sign) {
    case 'Y':
      return fmt::format("{:04}", parts.year);
    case 'y':
      return fmt::format("{:02}", parts.year % 100);
    case 'm':
      return fmt::format("{:02}", parts.month);
    case 'b':
      return std::string{month_names[parts.month - 1]};
    case 'd':
      return fmt::format("{:02}", parts.day);
    case 'H':
      return fmt::format("{:02}", parts.hour);
    case 'I':
      return fmt::format("{:02}", (parts.hour + 11) % 12 + 1);
    case 'p':
      return parts.hour % 24 < 12 ? "AM" : "PM";
    case 'M':
      return fmt::format("{:02}", parts.minute);
    case 'S':
      return fmt::format("{:02}", parts.second);
    case 'f':
      return parts.fraction.empty() ? "0" : parts.fraction;
    case 'z':
      return offset_text(parts.offset.value_or(seconds{0}));
    case 's':
      return std::to_string(epoch_of(parts));
    default:
      // The only remaining specifier is %Q, the Unix time in milliseconds. The first three digits
      // of the fraction are the milliseconds.
      return std::to_string(epoch_of(parts) * 1'000 + digits_at(parts.fraction + "000", 0, 3));
  }
}

}  // namespace

Result<DatePattern> DatePattern::parse(std::string_view text) {
  constexpr std::string_view known = "YymbdHIpMSfzsQE";
  DatePattern pattern;
  pattern.text_ = text;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      pattern.pieces_.push_back({text[i], true});
      continue;
    }
    const char sign = ++i < text.size() ? text[i] : '\0';
    if (sign != '%' && known.find(sign) == std::string_view::npos)
      return fail(Errc::invalid_argument,
                  "the date pattern has an unknown specifier. Supported specifiers: %Y %y %m %b %d "
                  "%H %I %p %M %S %f %z %s %Q %E %%");
    pattern.pieces_.push_back({sign, sign == '%'});
  }
  if (pattern.has("I") != pattern.has("p"))
    return fail(Errc::invalid_argument,
                "%I (12-hour clock) and %p (AM or PM) must be used together");
  return pattern;
}

bool DatePattern::has(std::string_view signs) const {
  return std::any_of(pieces_.begin(), pieces_.end(), [signs](const Piece& piece) {
    return !piece.literal && signs.find(piece.sign) != std::string_view::npos;
  });
}

bool DatePattern::touches(std::size_t at) const {
  const auto digits = [this](std::size_t i) {
    return i < pieces_.size() &&
           (pieces_[i].literal ? is_digit(pieces_[i].sign)
                               : digit_signs.find(pieces_[i].sign) != std::string_view::npos);
  };
  return digits(at + 1) || (at > 0 && digits(at - 1));
}

Result<DateParts> DatePattern::read(std::string_view text) const {
  PatternParser reading{text};
  bool good = true;
  for (std::size_t i = 0; good && i < pieces_.size(); ++i)
    good = pieces_[i].literal ? reading.literal(pieces_[i].sign)
                              : reading.sign(pieces_[i].sign, touches(i) ? 2 : 1);
  auto parts = good ? reading.finished_parts() : std::nullopt;
  if (!parts) return fail(Errc::invalid_argument, why_not(text));
  parts->has_time = has_time();
  return *std::move(parts);
}

std::string DatePattern::why_not(std::string_view text) const {
  // `digits` is the length of a matching text, if the pattern has only fixed-width numeric fields.
  // It is used for the hint about a lost leading zero below. Any other piece sets it to 1000, which
  // is too long for a date and so suppresses that hint.
  std::size_t digits = 0;
  for (const Piece& piece : pieces_) {
    const bool fixed =
        !piece.literal && std::string_view{"YymdHMS"}.find(piece.sign) != std::string_view::npos;
    digits = fixed ? digits + (piece.sign == 'Y' ? 4 : 2) : 1000;
  }
  std::string why = "does not match the pattern '" + text_ + "'";
  if (text.empty() || !all_digits(text)) return why;
  if (has("Q") && text.size() < 12)
    return why +
           ". The value looks like Unix time in seconds. To read such values, use the pattern %s";
  if (text.size() + 1 == digits)
    return why + fmt::format(
                     ". The value is one digit too short. If it has lost a leading zero, pad it "
                     "with the rule {{\"$text\": …, \"width\": {}}}",
                     digits);
  if (text.size() == 5)
    return why +
           ". The value looks like a spreadsheet date number. To read such values, use the pattern "
           "%E";
  return why;
}

std::string DatePattern::write(const DateParts& parts) const {
  std::string text;
  for (const Piece& piece : pieces_)
    text += piece.literal ? std::string{piece.sign} : sign_text(piece.sign, parts);
  return text;
}

}  // namespace mainstay::integration
