// Implements the rules for cells. Where no form is declared, a cell is read in each form that it
// could have, and is accepted only if all of them give the same value.
#include "runtime/integration/mapping/cell.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/mapping/signs.hpp"
#include "runtime/integration/text/table.hpp"

namespace mainstay::integration {

namespace {

// The names are in the order of CellType.
constexpr std::array<std::string_view, 12> cell_type_names = {
    "any",     "text",    "code", "unit", "decimal",  "number",
    "integer", "boolean", "date", "time", "sequence", "json"};

Failure bad_cell(std::string message) {
  return fail(Errc::invalid_argument, std::move(message));
}

// Removes the spaces around a cell, including the no-break and the ideographic space.
std::string_view bare_cell(std::string_view cell) {
  for (std::size_t size = 0; size != cell.size();) {
    size = cell.size();
    cell = trimmed(cell, " \t\r\n");
    for (const std::string_view space : {"\u00a0", "\u3000"}) {
      if (cell.starts_with(space)) cell.remove_prefix(space.size());
      if (cell.ends_with(space)) cell.remove_suffix(space.size());
    }
  }
  return cell;
}

// Reads a number with the decimal mark `mark`. The other mark then separates thousands, unless the
// cell has a space or an apostrophe, which can have no other purpose.
Result<std::string> number_with_mark(std::string_view plain, char mark) {
  const std::size_t group = plain.find_first_of(" '");
  const char other = mark == '.' ? ',' : '.';
  return plain_number(plain, {mark, group == plain.npos ? other : plain[group]});
}

// Spreadsheets write TRUE, or WAHR in German.
std::optional<bool> truth_in(std::string_view cell) {
  const std::string word = lower(cell);
  if (word == "true" || word == "wahr") return true;
  if (word == "false" || word == "falsch") return false;
  return std::nullopt;
}

std::vector<DatePattern> known_patterns(std::initializer_list<std::string_view> texts) {
  std::vector<DatePattern> patterns;
  for (const std::string_view one : texts) patterns.push_back(known_pattern(one));
  return patterns;
}

std::optional<DateParts> first_reading(const std::vector<DatePattern>& patterns,
                                       std::string_view cell) {
  for (const DatePattern& pattern : patterns)
    if (auto parts = pattern.read(cell)) return *std::move(parts);
  return std::nullopt;
}

Failure no_date(std::string_view cell) {
  return bad_cell(fmt::format(
      "'{}' is not a date in a known form. Set 'date_format' to its pattern, such as \"%d/%m/%y\"",
      cell));
}

}  // namespace

std::string_view to_string(CellType type) {
  return cell_type_names[std::to_underlying(type)];
}

Result<CellType> cell_type_named(std::string_view name) {
  const auto found = std::ranges::find(cell_type_names, name);
  if (found == cell_type_names.end())
    return bad_cell(fmt::format("expected one of {}", fmt::join(cell_type_names, ", ")));
  return static_cast<CellType>(found - cell_type_names.begin());
}

bool is_same_column(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) { return lower(x) == lower(y); });
}

Result<CellReader> CellReader::make(const CellStyle& style) {
  CellReader reader;
  if (style.decimal == "point" || style.decimal == "comma")
    reader.point_ = style.decimal == "point" ? '.' : ',';
  else if (!style.decimal.empty())
    return bad_cell(R"(decimal: expected "point" or "comma")");
  ZonePtr zone;
  if (!style.time_zone.empty()) {
    auto found = find_zone(style.time_zone);
    if (!found) return bad_cell("time_zone: " + found.error().message);
    zone = *std::move(found);
  }
  reader.to_date_ = {{}, zone, known_pattern("%Y-%m-%d"), zone};
  reader.to_time_ = {{}, zone, {}, {}};
  reader.assumes_old_offset_ = style.assume_old_offset;
  if (style.date_format.empty()) return reader;
  auto pattern = DatePattern::parse(plain_signs(style.date_format));
  if (!pattern) return bad_cell("date_format: " + pattern.error().message);
  if (const auto good = check_form({*pattern, {}, reader.to_date_.as, {}}); !good)
    return bad_cell("date_format: " + good.error().message);
  reader.pattern_ = *std::move(pattern);
  return reader;
}

Result<std::optional<json::Value>> CellReader::read(const json::Value& cell, CellType type,
                                                    bool* is_guess) const {
  using Found = std::optional<json::Value>;
  const bool is_string = cell.is(json::Type::string), is_number = cell.is(json::Type::number);
  if (cell.is(json::Type::null) || (is_string && cell.text().empty())) return Found{};
  if (type == CellType::any || (type == CellType::json && !is_string)) return Found{cell};
  const std::string spelled = is_string || is_number ? std::string{} : json::to_text(cell);
  const std::string& whole = is_string || is_number ? cell.text() : spelled;
  if (cell.is(json::Type::array) || cell.is(json::Type::object))
    return bad_cell(fmt::format("'{}' is not a single value", whole));
  if (type == CellType::text) return Found{json::Value::string(whole)};
  const std::string_view bare = bare_cell(whole);
  if (bare.empty()) return Found{};
  TRY_ASSIGN(json::Value value, converted(bare, is_number, type, is_guess));
  return Found{std::move(value)};
}

Result<json::Value> CellReader::converted(std::string_view text, bool is_number, CellType type,
                                          bool* is_guess) const {
  if (type == CellType::code || type == CellType::unit) {
    if (mainstay::text::is_cut_number(text))
      return bad_cell(
          fmt::format("'{}' is a code that a spreadsheet has shortened. Format the column as text "
                      "and save the file again",
                      text));
    return json::Value::string(std::string{text});
  }
  if (type == CellType::sequence && all_digits(text)) return json::Value::string(std::string{text});
  if (type == CellType::date || type == CellType::time || type == CellType::sequence) {
    TRY_ASSIGN(std::string date, date_in(text, type != CellType::date, is_guess));
    return json::Value::string(std::move(date));
  }
  if (type == CellType::boolean || type == CellType::json)
    if (const auto truth = truth_in(text)) return json::Value::boolean(*truth);
  if (type == CellType::boolean) {
    if (text == "0" || text == "1") return json::Value::boolean(text == "1");
    return bad_cell(
        fmt::format("'{}' is neither true nor false. Translate it with 'values'", text));
  }
  if (type == CellType::json && lower(text) == "null") return json::Value{};
  if (type == CellType::json)
    if (auto value = json::parse(text); value && !value->is(json::Type::number)) return value;
  TRY_ASSIGN(std::string number,
             is_number ? Result<std::string>{std::string{text}} : number_in(text));
  if (type == CellType::integer && !all_digits(number)) {
    auto whole = decimal_text(number, {0U});
    if (!whole) return bad_cell(fmt::format("'{}' is not a whole number", text));
    number = *std::move(whole);
  }
  if (type != CellType::decimal) return json::Value::number(std::move(number));
  if (number.find_first_of("eE") != std::string::npos) {
    TRY_ASSIGN(number, decimal_text(number, {}));
  }
  return json::Value::string(std::move(number));
}

Result<std::string> CellReader::number_in(std::string_view text) const {
  // Programs write a measured value as 1.5e+06. A spreadsheet writes 1.5E+06 when it drops digits.
  if (mainstay::text::is_cut_number(text) &&
      !number_with_mark(text, text.contains(',') ? ',' : '.'))
    return bad_cell(fmt::format(
        "'{}' was shortened by the program that wrote it, so its last digits are lost", text));
  const bool is_plain = !text.contains('.') || point_ == '.' || text.contains('e');
  if (is_plain && json::is_number(text)) return std::string{text};
  const std::string plain = plain_signs(text);
  if (point_ != '\0') {
    if (auto number = number_with_mark(plain, point_)) return number;
    return bad_cell(point_ == '.' ? fmt::format("'{}' is not a number with a decimal point", text)
                                  : fmt::format("'{}' is not a number with a decimal comma", text));
  }
  auto point = number_with_mark(plain, '.');
  auto comma = number_with_mark(plain, ',');
  if (point && comma && *point != *comma)
    return bad_cell(fmt::format(R"('{}' may be {} or {}. Set 'decimal' to "point" or "comma")",
                                text, *point, *comma));
  if (point) return point;
  if (comma) return comma;
  return bad_cell(fmt::format("'{}' is not a valid number", text));
}

// Reads a date without a time of day.
Result<DateParts> CellReader::day_in(std::string_view day) const {
  static const auto certain = known_patterns({"%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", "%Y%m%d",
                                              "%Y年%m月%d日", "%d-%b-%Y", "%d %b %Y", "%b %d, %Y"});
  static const auto year_last = known_patterns({"%d.%m.%Y", "%d/%m/%Y", "%d-%m-%Y"});
  if (pattern_)
    if (auto parts = pattern_->read(day)) return parts;
  if (auto parts = first_reading(certain, day)) return *std::move(parts);
  auto parts = first_reading(year_last, day);
  if (!parts) return no_date(day);
  if (parts->month > 12) std::swap(parts->day, parts->month);
  if (parts->day <= 12 && parts->day != parts->month)
    return bad_cell(fmt::format(
        "'{}' may start with the day or with the month. Set 'date_format' to its pattern, such as "
        "\"%d/%m/%Y\"",
        day));
  return *std::move(parts);
}

// Reads a date, and the time of day if one follows it.
Result<DateParts> CellReader::moment_in(std::string_view text) const {
  static const auto clocks = known_patterns(
      {"%H:%M:%S", "%H:%M:%S%z", "%H:%M", "%H:%M:%S.%f", "%H:%M:%S.%f%z", "%H:%M%z", "%H:%M:%S %z",
       "%H:%M:%S.%f %z", "%H:%M:%S,%f", "%H:%M:%S,%f%z", "%I:%M:%S %p", "%I:%M %p"});
  const std::size_t colon = text.find(':');
  if (colon == text.npos) return day_in(text);
  if (pattern_ && pattern_->has_time())
    if (auto parts = pattern_->read(text)) return parts;
  // Without a date before the hour, this is npos + 1, which is 0.
  const std::size_t hour = text.substr(0, colon).find_last_not_of("0123456789") + 1;
  auto parts = first_reading(clocks, text.substr(hour));
  if (!parts || hour == 0) return no_date(text);
  TRY_ASSIGN(const DateParts day, day_in(trimmed(text.substr(0, hour), " Tt,")));
  parts->year = day.year;
  parts->month = day.month;
  parts->day = day.day;
  return *std::move(parts);
}

Result<std::string> CellReader::date_in(std::string_view text, bool wants_time,
                                        bool* is_guess) const {
  const DateForm& form = wants_time ? to_time_ : to_date_;
  if (assumes_old_offset_) is_guess = nullptr;
  if (text.starts_with("/Date(")) return date_text(text, form, is_guess);
  TRY_ASSIGN(const DateParts parts, moment_in(plain_signs(text)));
  if (wants_time && !parts.has_time) return bad_cell(fmt::format("'{}' has no time of day", text));
  // The local day of a time in UTC is unknown too, but systems write a mere date as UTC midnight.
  const bool is_midnight = parts.hour + parts.minute + parts.second == 0;
  const bool needs_zone =
      wants_time ? !parts.offset : parts.offset == std::chrono::seconds{0} && !is_midnight;
  if (needs_zone && !form.zone)
    return bad_cell(fmt::format(
        "'{}' needs the local time zone. Set 'time_zone' to a name such as \"Asia/Shanghai\"",
        text));
  return converted_date(text, parts, form, is_guess);
}

}  // namespace mainstay::integration
