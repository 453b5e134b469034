#include "runtime/integration/answers/sheet.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/text/table.hpp"

namespace mainstay::answers {

namespace {

// Amounts and dates are recognized by the field name. The form of a value is not enough, because a
// lot may be named "1.10" or "2026-01-02".
constexpr std::string_view amount_and_date_fields[] = {
    "amount",  "book",     "cancelled",  "change",   "cut",         "delivered_at", "due",
    "end",     "expires",  "good",       "high",     "low",         "open",         "ordered",
    "planned", "price",    "produced",   "quantity", "received_at", "requested",    "rework",
    "scrap",   "shipped",  "shipped_at", "since",    "start",       "time",         "total",
    "picked",  "received", "put_away",   "expected", "value"};
constexpr std::string_view code_fields[] = {
    "key",  "id",       "item",  "lot",      "location", "order",
    "line", "shipment", "party", "customer", "supplier", "customer_reference"};
constexpr std::size_t spreadsheet_digits_max = 15;

void flatten_into(json::Object& out, const std::string& prefix, const json::Value& object) {
  for (const auto& [name, value] : object.members()) {
    std::string path = prefix;
    path += name.find('.') == std::string::npos ? name : "[" + name + "]";
    if (value.is(json::Type::object))
      flatten_into(out, path + ".", value);
    else
      out.emplace_back(std::move(path), value);
  }
}

bool is_among(std::span<const std::string_view> fields, std::string_view title) {
  return std::ranges::count(fields, title.substr(title.rfind('.') + 1)) != 0;
}

}  // namespace

json::Value flattened(const json::Value& value) {
  if (!value.is(json::Type::object)) return value;
  json::Object fields;
  flatten_into(fields, "", value);
  return json::Value::object(std::move(fields));
}

SheetColumn::SheetColumn(std::string_view title)
    : has_amounts_or_dates_{is_among(amount_and_date_fields, title)},
      has_codes_{is_among(code_fields, title)} {}

bool SheetColumn::can_be_number(const json::Value& value) const {
  const std::string& number = value.text();
  if (json::number_of(number).digits.size() > spreadsheet_digits_max) return false;
  if (value.is(json::Type::number)) return true;
  // A string such as "4E7" is a code, for example a resistor's value.
  if (number.find_first_of("eE") != std::string::npos) return false;
  if (has_amounts_or_dates_) return true;
  // Any other string may be a code, so it counts as a number only if the spreadsheet would show
  // exactly the same digits.
  const std::size_t point = number.find('.'), sign = number.starts_with('-') ? 1 : 0;
  if (has_codes_ && (sign != 0 || point != std::string::npos)) return false;
  return (point == std::string::npos || !number.ends_with('0')) &&
         !text::as_text_cell(number.substr(0, point).substr(sign)).starts_with('\'');
}

void SheetColumn::learn(const json::Value& value) {
  if (protects_numbers_ || !(value.is(json::Type::string) || value.is(json::Type::number))) return;
  // Digits that are not a valid JSON number, such as "007", would lose their leading zeros.
  protects_numbers_ =
      json::is_number(value.text()) ? !can_be_number(value) : is_whole_number(value.text());
}

std::string SheetColumn::draft(const json::Value& value) const {
  if (value.is(json::Type::null)) return {};
  if (!value.is(json::Type::string) && !value.is(json::Type::number)) return json::to_text(value);
  // A number such as 4.7E+3 is written out in full. An import would otherwise mistake it for a
  // number that a spreadsheet has truncated.
  if (value.is(json::Type::number) && text::is_cut_number(value.text()))
    return (can_be_number(value) ? "" : "'") +
           integration::decimal_text(value.text(), {}).value_or(lower(value.text()));
  if (json::is_number(value.text())) return (can_be_number(value) ? "" : "'") + value.text();
  if (has_amounts_or_dates_ && time_parts_of(value.text())) return value.text();
  return text::as_text_cell(value.text());
}

std::string SheetColumn::finished(std::string draft) const {
  if (protects_numbers_ && json::is_number(draft)) draft.insert(0, 1, '\'');
  return draft;
}

std::string SheetColumn::cell(const json::Value& value) const {
  return finished(draft(value));
}

std::string sheet_line(const std::vector<std::string>& cells) {
  std::string line;
  for (const std::string& cell : cells) {
    if (&cell != cells.data()) line += ',';
    if (cell.empty() && cells.size() > 1) continue;
    // table_line() quotes a cell that contains its separator argument. Passing the risky character
    // as that separator therefore forces the quotes.
    const std::size_t other = std::min(cell.find_first_of(";\t"), cell.find(" ="));
    line += text::table_line({cell}, other == std::string::npos ? ',' : cell[other], "");
  }
  return line;
}

Sheet::Sheet(const std::vector<std::string>& columns) {
  for (const std::string& name : columns) column_of(name);
}

std::size_t Sheet::column_of(const std::string& name) {
  const auto [at, is_new] = columns_.try_emplace(name, titles_.size());
  if (is_new) {
    titles_.push_back(text::as_text_cell(name));
    kinds_.emplace_back(name);
  }
  return at->second;
}

void Sheet::add(const json::Value& row) {
  const json::Value flat = flattened(row);
  std::vector<std::string> cells;
  for (const auto& [name, value] : flat.members()) {
    const std::size_t column = column_of(name);
    cells.resize(titles_.size());
    kinds_[column].learn(value);
    cells[column] = kinds_[column].draft(value);
  }
  widths_.push_back(static_cast<std::uint32_t>(cells.size()));
  for (const std::string& cell : cells) {
    drafts_ += cell;
    sizes_.push_back(static_cast<std::uint32_t>(cell.size()));
  }
}

std::string Sheet::file(const std::vector<std::string>& notes) const {
  // Without the byte-order mark, Excel reads the file in the system's code page.
  std::string out = "\xEF\xBB\xBF" + sheet_line(titles_) + "\r\n";
  std::size_t at = 0, next = 0;
  for (const std::size_t width : widths_) {
    std::vector<std::string> cells(titles_.size());
    for (std::size_t column = 0; column < width; ++column) {
      cells[column] = kinds_[column].finished(drafts_.substr(at, sizes_[next]));
      at += sizes_[next++];
    }
    out.append(sheet_line(cells)).append("\r\n");
  }
  for (const std::string& note : notes) out.append(sheet_line({note})).append("\r\n");
  return out;
}

}  // namespace mainstay::answers
