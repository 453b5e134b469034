// Excel stores a date as a "serial number" of days since the workbook's epoch, with the time of day
// as the fraction. A "format code" such as 0.00 or dd.mm.yyyy says how to display a number. In it,
// 0, # and ? stand for digits, @ for the cell's text, and y, m, d, h and s for parts of a date or
// time. This file uses the format code to decide whether a number is an amount, a date, a time or
// an identifier with leading zeros.
#include "runtime/integration/workbook/cell_value.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>

#include <fmt/format.h>
#include <utf8proc.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/damage.hpp"

namespace mainstay::workbook {

namespace {

using text::SheetCell;
using FormatKind = NumberFormat::Kind;

constexpr int spreadsheet_digits = 15;  // Spreadsheets keep at most this many digits.
constexpr std::int64_t day_ms = 86'400'000;
// The serial number of 29 February 1900, a day that Excel counts although it did not exist.
constexpr std::int64_t missing_leap_day = 60;
constexpr double serial_end = 2'958'466;  // The serial number of 1 January 10000.

void replace_each(std::string& text, std::string_view old, std::string_view with) {
  for (std::size_t at = text.find(old); at != text.npos; at = text.find(old, at + with.size()))
    text.replace(at, old.size(), with);
}

SheetCell faulty_cell(std::string_view stored, std::string fault) {
  return {.text = std::string{stored}, .fault = std::move(fault)};
}

// The first section of a format code, which is the one for positive numbers.
struct FormatSection {
  // The format characters in lower case, without literal text, colors and conditions.
  std::string symbols;
  std::string mask;  // See NumberFormat::mask.
  // The quoted and escaped text.
  std::string literals;
  // True for a duration format such as [h]:mm.
  bool is_elapsed = false;

  explicit FormatSection(std::string_view code) {
    for (std::size_t at = 0; at < code.size() && code[at] != ';'; ++at) {
      const char c = code[at];
      // Quotes enclose literal text. Brackets enclose a color, a condition or a unit of elapsed
      // time.
      if (c == '"' || c == '[') {
        const std::size_t end = std::min(code.find(c == '"' ? '"' : ']', at + 1), code.size());
        const std::string_view inner = code.substr(at + 1, end - at - 1);
        if (c == '"') add_literal(inner);
        is_elapsed |= c == '[' && !inner.empty() && inner.find_first_not_of("hHmMsS") == inner.npos;
        at = end;
      } else if (c == '\\' || c == '_' || c == '*') {
        // A backslash makes the next character literal. After '_' or '*', that character is only
        // padding.
        if (++at < code.size() && c == '\\') add_literal(code.substr(at, 1));
      } else {
        symbols += lower(c);
        mask += c == '0' ? '\0' : c;
      }
    }
  }
  void add_literal(std::string_view text) {
    mask += text;
    literals += text;
  }
  // Returns true if the format has at least one of the symbols in `any`.
  bool has(std::string_view any) const { return symbols.find_first_of(any) != symbols.npos; }

  // Returns true if the literal text has a letter, a digit or a non-ASCII character.
  bool has_label() const {
    return std::ranges::any_of(literals, [](char c) {
      return is_alphanumeric(c) || static_cast<unsigned char>(c) >= 0x80;
    });
  }
  // Returns true if the format has a literal point between digits, which only looks like a decimal
  // point. For example, 0"."0000 shows 120000 as 12.0000.
  bool has_false_point() const {
    const std::size_t point = mask.find('.');
    return !has(".") && std::ranges::count(mask, '.') == 1 && point != 0 &&
           (mask[point - 1] == '\0' || mask[point - 1] == '#') && point + 1 < mask.size() &&
           mask[point + 1] == '\0';
  }
  // Returns true for the format of an identifier, such as 00000 or 00"."000. Such a format has only
  // zeros and separators, with at least two zeros before any literal point.
  bool is_code() const {
    const std::size_t end = has_false_point() ? mask.find('.') : mask.size();
    return symbols.find_first_not_of("0-/ ()") == symbols.npos &&
           std::ranges::count(std::string_view{mask}.substr(0, end), '\0') > 1;
  }
};

// Formats the number without an exponent, rounded to 15 digits as a spreadsheet shows it. For
// example, 0.1 + 0.2 becomes 0.3.
std::string plain_decimal(double value) {
  if (value == 0) return "0";
  // `scientific` has the form "d.dddddddddddddde+XX". Its digits are extracted and padded with
  // zeros, and the decimal point is then inserted where the exponent says.
  const std::string scientific = fmt::format("{:.{}e}", std::abs(value), spreadsheet_digits - 1);
  std::string digits = scientific[0] + scientific.substr(2, spreadsheet_digits - 1);
  const int exponent = std::stoi(scientific.substr(spreadsheet_digits + 2));
  if (exponent < 0) digits.insert(0, static_cast<std::size_t>(-exponent), '0');
  const std::size_t whole = static_cast<std::size_t>(std::max(exponent, 0)) + 1;
  digits.resize(std::max(whole, digits.find_last_not_of('0') + 1), '0');
  if (digits.size() > whole) digits.insert(whole, 1, '.');
  return value < 0 ? "-" + digits : digits;
}

// Returns true if an integer of more than 15 digits is stored exactly. A spreadsheet keeps only 15
// digits and pads the rest with zeros, so 1234567890123456 becomes 1234567890123450. A number with
// more than 15 significant digits was therefore written by another program, and is trusted. From
// 2^53 on, a spreadsheet may also write up to 17 digits that end in rounding noise. Such a number
// is trusted only if it has more than 17 significant digits.
bool is_stored_in_full(std::string_view stored, double value) {
  constexpr double exact_integers_end = 9'007'199'254'740'992.0;
  if (stored.starts_with('-')) stored.remove_prefix(1);
  if (!is_whole_number(stored)) return false;
  const std::size_t significant = stored.find_last_not_of('0') + 1;
  return significant > (std::abs(value) < exact_integers_end ? 15U : 17U);
}

// Fills the digit positions of `mask` from the right, and pads with zeros. The first position takes
// all remaining digits. For example, the format 000-000 turns 12345 into 012-345.
std::string masked_digits(std::string digits, std::string mask) {
  for (std::size_t at = mask.rfind('\0'); at != mask.npos; at = mask.rfind('\0')) {
    const bool is_first = mask.find('\0') == at;
    const std::size_t kept = is_first || digits.empty() ? 0 : digits.size() - 1;
    mask.replace(at, 1, digits.empty() ? "0" : digits.substr(kept));
    digits.resize(kept);
  }
  return mask;
}

std::string clock_text(std::int64_t ms) {
  const std::string text =
      fmt::format("{:02}:{:02}:{:02}", ms / 3'600'000, ms / 60'000 % 60, ms / 1'000 % 60);
  return ms % 1'000 == 0 ? text : fmt::format("{}.{:03}", text, ms % 1'000);
}

// Formats a date and an optional time. `day` has the form "2025-03-04".
std::string date_text(std::string_view day, std::string_view time, const CellForm& form) {
  const bool is_iso = form.date_format.empty();
  std::string text = is_iso ? std::string{day} : form.date_format;
  if (!is_iso) {
    replace_each(text, "%Y", day.substr(0, 4));
    replace_each(text, "%y", day.substr(2, 2));
    replace_each(text, "%m", day.substr(5, 2));
    replace_each(text, "%d", day.substr(8, 2));
  }
  return time.empty() ? text : text.append(is_iso ? "T" : " ").append(time);
}

// Converts a serial number, which counts days since the workbook's epoch, to a date, time or
// duration.
SheetCell serial_cell(double serial, const NumberFormat& format, bool is_1904,
                      const CellForm& form) {
  namespace chrono = std::chrono;
  const auto invalid = [serial] {
    const std::string number = plain_decimal(serial);
    return faulty_cell(number, "is formatted as a date or time, but its number " + number +
                                   " is not a valid date. Correct the value or the cell's format");
  };
  if (std::abs(serial) >= serial_end) return invalid();
  // The serial number is rounded to whole seconds, or to milliseconds if the format shows them.
  // `ms` is the result in milliseconds since the epoch.
  const std::int64_t step = format.has_milliseconds ? 1 : 1'000;
  const std::int64_t steps_per_day = day_ms / step;
  const std::int64_t ms = std::llround(serial * static_cast<double>(steps_per_day)) * step;
  std::int64_t days = ms / day_ms;
  // The number is shown without a date in three cases:
  //
  //   - The format is a duration.
  //   - The format is a time of day, and the day is at most 60, which is taken as no real date.
  //   - The format may mean a date or a time, and the number is less than one day.
  if (format.kind == FormatKind::duration ||
      (format.kind == FormatKind::time && days <= missing_leap_day) ||
      (format.kind == FormatKind::date_or_time && days == 0))
    return {.text = (ms < 0 ? "-" : "") + clock_text(std::abs(ms)), .is_date = true};
  if (ms < 0 || (!is_1904 && (days == 0 || days == missing_leap_day))) return invalid();
  // Excel's serial number 1 is 1 January 1900, and it counts a 29 February 1900 that did not exist.
  // The epoch 30 December 1899 gives the right dates after that day. Earlier dates need one more
  // day.
  if (!is_1904 && days < missing_leap_day) ++days;
  const chrono::sys_days epoch =
      is_1904 ? chrono::year{1904} / 1 / 1 : chrono::year{1899} / 12 / 30;
  const chrono::year_month_day date{epoch + chrono::days{days}};
  if (date.year() > chrono::year{9999}) return invalid();
  const std::string day =
      fmt::format("{:04}-{:02}-{:02}", static_cast<int>(date.year()),
                  static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()));
  const bool has_time =
      format.kind == FormatKind::date_or_time ? ms % day_ms != 0 : format.kind != FormatKind::date;
  return {.text = date_text(day, has_time ? clock_text(ms % day_ms) : "", form),
          .is_date = true,
          .hides_time = !has_time && ms % day_ms != 0};
}

// Returns the UTF-16 code unit of an escape such as _x000D_ at the start of the text, or 0 if there
// is none.
std::uint32_t escaped_unit(std::string_view text) {
  if (text.size() < 7 || !text.starts_with("_x") || text[6] != '_') return 0;
  std::uint32_t unit = 0;
  return std::from_chars(&text[2], &text[6], unit, 16).ptr == &text[6] ? unit : 0;
}

// Replaces each escape such as _x000D_ with its character in UTF-8. Two escapes may form a UTF-16
// surrogate pair. An unpaired surrogate stays as it is.
std::string without_escapes(std::string_view text) {
  constexpr std::size_t escape_bytes = 7;
  const auto is_high = [](std::uint32_t unit) { return unit >= 0xD800 && unit < 0xDC00; };
  const auto is_low = [](std::uint32_t unit) { return unit >= 0xDC00 && unit < 0xE000; };
  std::string out;
  while (!text.empty()) {
    std::uint32_t code = escaped_unit(text);
    const std::uint32_t low = is_high(code) ? escaped_unit(text.substr(escape_bytes)) : 0;
    if (is_low(low)) code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
    if (code == 0 || is_high(code) || is_low(code)) {
      out += text.front();
      text.remove_prefix(1);
    } else {
      append_utf8(out, code);
      text.remove_prefix(is_low(low) ? 2 * escape_bytes : escape_bytes);
    }
  }
  return out;
}

// Returns the text in Unicode normalization form NFC.
std::string composed(const std::string& text) {
  const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> normal{
      utf8proc_NFC(reinterpret_cast<const utf8proc_uint8_t*>(text.c_str())), &std::free};
  return normal ? reinterpret_cast<const char*>(normal.get()) : text;
}

}  // namespace

NumberFormat NumberFormat::of_code(std::string_view code) {
  FormatSection section{code};
  NumberFormat format;
  // The zeros in "ss.000" are fractions of a second. They are removed, so that the next test does
  // not take them for the digits of a number.
  if (const std::size_t at = section.symbols.find("s.0"); at != std::string::npos) {
    format.has_milliseconds = true;
    section.symbols.erase(at + 1, section.symbols.find_first_not_of('0', at + 2) - at - 1);
  }
  if (section.has("0#?@")) {
    if (section.is_code()) format = {Kind::digits, false, std::string{trimmed(section.mask)}};
    format.display.has_label = section.has_label();
    format.labels_text = section.has_label() && section.has("@");
    return format;
  }
  if (section.symbols.find("general") != std::string::npos)
    return {.display = {.has_label = section.has_label()}};
  const bool has_time = section.has("hs");
  // An "m" means minutes next to hours or seconds, and otherwise the month.
  const bool has_date = section.has("yd") || (section.has("m") && !has_time);
  if (has_time) format.kind = Kind::time;
  if (has_date) format.kind = has_time ? Kind::date_and_time : Kind::date;
  if (section.is_elapsed) format.kind = Kind::duration;
  return format;
}

// The built-in format IDs are listed in ECMA-376 part 1, 18.8.30. The IDs from 27 to 36 and above
// 49 are Asian formats.
NumberFormat NumberFormat::built_in(std::uint64_t id) {
  const auto in = [id](std::uint64_t first, std::uint64_t last) {
    return id >= first && id <= last;
  };
  if (in(34, 35) || in(52, 53) || in(55, 56)) return {Kind::date_or_time};
  if (in(14, 17) || in(27, 31) || id == 36 || in(50, 58) || in(71, 74) || id == 81)
    return {Kind::date};
  if (in(18, 21) || in(32, 33) || id == 45 || in(75, 76) || id == 78) return {Kind::time};
  // These times have fractions of a second.
  if (id == 47 || id == 80) return {Kind::time, true};
  if (id == 22 || id == 77) return {Kind::date_and_time};
  return {id == 46 || id == 79 ? Kind::duration : Kind::number};
}

SheetCell number_cell(std::string_view stored, const NumberFormat& format, bool is_1904,
                      const CellForm& form) {
  constexpr double long_number_min = 1e15;
  double value = 0;
  const auto [end, error] = std::from_chars(stored.data(), stored.data() + stored.size(), value);
  if (error != std::errc{} || end != stored.data() + stored.size() || !std::isfinite(value))
    return faulty_cell(stored, fmt::format("contains '{}', which is not a valid number. Correct "
                                           "the cell and save the workbook again",
                                           stored));
  if (format.kind != FormatKind::number && format.kind != FormatKind::digits)
    return serial_cell(value, format, is_1904, form);
  const bool is_long = std::abs(value) >= long_number_min;
  if (is_long && !is_stored_in_full(stored, value))
    return faulty_cell(stored,
                       fmt::format("contains the number {}, whose last digits may be lost because "
                                   "spreadsheets keep only 15 digits. Format the column as text "
                                   "and enter the number again",
                                   plain_decimal(value)));
  // An integer without leading zeros is used as it is stored. Other numbers are rounded to 15
  // digits.
  const bool is_plain = is_long || (is_whole_number(stored) && stored.front() != '0');
  std::string text = is_plain ? std::string{stored} : plain_decimal(value);
  if (format.kind == FormatKind::digits && all_digits(text))
    return {.text = masked_digits(text, format.mask), .display = {.unmasked = text}};
  std::replace(text.begin(), text.end(), '.', form.decimal_mark);
  return {.text = std::move(text), .is_number = true, .display = format.display};
}

SheetCell iso_date_cell(std::string_view stored, const NumberFormat& format, const CellForm& form) {
  constexpr std::size_t day_bytes = 10;
  // Text that does not start with YYYY-MM-DD is returned unchanged.
  if (stored.size() < day_bytes || stored[4] != '-') return {.text = std::string{stored}};
  std::string_view time = stored.substr(std::min(day_bytes + 1, stored.size()));
  // A plain time of day is stored with a placeholder date before 1901, which is dropped.
  if (format.kind == FormatKind::time && !time.empty() && stored < "1901")
    return {.text = std::string{time}};
  const bool hides_time =
      format.kind == FormatKind::date && time.find_first_not_of("0:.Z") != time.npos;
  if (format.kind == FormatKind::date) time = {};
  if (format.kind == FormatKind::date_and_time && time.empty()) time = "00:00:00";
  return {.text = date_text(stored.substr(0, day_bytes), time, form),
          .is_date = true,
          .hides_time = hides_time};
}

SheetCell text_cell(std::string stored, const CellForm& form) {
  if (stored.find("_x") != std::string::npos) stored = without_escapes(stored);
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  if (!std::all_of(stored.begin(), stored.end(), is_ascii)) {
    if (text::has_combining_mark(stored)) stored = composed(stored);
    if (!form.keep_spaces) replace_each(stored, "\u00A0", " ");
  }
  if (!form.keep_spaces) stored = std::string{trimmed(stored)};
  return {.text = std::move(stored)};
}

bool is_date_format(std::string_view pattern) {
  const auto has = [pattern](std::string_view part) { return pattern.find(part) != pattern.npos; };
  return (has("%Y") || has("%y")) && has("%m") && has("%d") &&
         std::count(pattern.begin(), pattern.end(), '%') == 3;
}

}  // namespace mainstay::workbook
