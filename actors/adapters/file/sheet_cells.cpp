// cells_parameter() appends JSON such as this to a message's content type, and fit_cells() reads
// it:
//
//   ; cells={"of": "<hash of the body>", "merged": [{"column": 2, "row": 1}],
//            "numbers": [{"column": 3, "mark": ".", "mixed": false}]}
//
// "merged" lists cells that only repeat the value of a merged cell. A quantity in such a cell would
// be counted twice. "numbers" lists the columns whose number cells were written with the decimal
// mark "mark". "mixed" is true if text cells in the column have the same mark.
//
// A CellOrigins holds the same information while the file is split. values_read_by() reports which
// cells the mapping reads, and decimal_points_of() which decimal mark it expects in each cell.
#include "actors/adapters/file/sheet_cells.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>

#include "actors/adapters/folder/names.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::adapters {

namespace {

using integration::MappedRecord;
using integration::Mapping;
using json::Type;
using json::Value;

constexpr std::string_view cells_marker = "; cells=";

// Returns the decimal mark in a text such as -1.5 or 1,5. Returns '\0' for any other text.
char fraction_mark(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t at = text.find_first_of(".,");
  if (at == std::string_view::npos) return '\0';
  return is_whole_number(text.substr(0, at)) && is_whole_number(text.substr(at + 1)) ? text[at]
                                                                                     : '\0';
}

// Returns the rows of a message, which is either {"rows": [...]} or a single row.
std::span<Value> rows_within(Value& document) {
  Value* list = document.find("rows");
  if (list != nullptr && list->is(Type::array)) return list->items();
  return {&document, 1};
}

// Rejects a message if the mapping reads a spreadsheet cell that holds an error. Only the columns
// that are not `listed` (in the setting `columns`) are checked. In those columns, such a cell
// arrives as "#VALUE!".
Result<void> check_error_cells(Value& document, const std::vector<std::string>& listed,
                               const Mapping& mapping) {
  if (listed.empty()) return {};
  const Value* list = json::find(document, "rows", Type::array);
  std::function<bool(const Value&)> is_read;
  for (const Value& row : rows_within(document))
    for (const auto& [column, cell] : row.members()) {
      if (cell.text() != "#VALUE!" || std::ranges::contains(listed, column)) continue;
      if (!is_read) is_read = integration::values_read_by(mapping, document);
      if (is_read(cell) || is_read(row) || is_read(document) || (list != nullptr && is_read(*list)))
        return fail(Errc::invalid_argument,
                    "the mapping uses the column '" + column +
                        "', whose cell contains an error or an invalid value. Correct the cell and "
                        "save the workbook again");
    }
  return {};
}

// Rewrites number cells with the decimal mark that the mapping expects, for example 1.5 as 1,5.
// Each entry of `columns` has a column's index, the decimal mark of its number cells, and the flag
// "mixed", which is set if text cells have that mark too.
//
// Text cells must not be rewritten, and the CSV body does not distinguish them. A mixed column is
// therefore an error, or is left unchanged if an operator has edited the message.
Result<void> fit_number_cells(Value& document, const json::Array& columns, bool is_edited,
                              const Mapping& mapping) {
  if (columns.empty()) return {};
  const auto points = integration::decimal_points_of(mapping, document);
  for (const Value& column : columns) {
    const std::size_t at = json::number_at(column, "column");
    const char mark = text_of(column, "mark")[0];
    const bool has_texts = json::flag_at(column, "mixed");
    if (mark == '\0' || (has_texts && is_edited)) continue;
    for (Value& row : rows_within(document)) {
      if (at >= row.members().size()) continue;
      auto& [name, cell] = row.members()[at];
      const auto point = points.find(&cell);
      if (point == points.end() || point->second == mark || fraction_mark(cell.text()) != mark)
        continue;
      // A column table takes a number as it is, and has its own rule for text.
      const bool takes_number = point->second == integration::wants_number;
      if (has_texts && takes_number) continue;
      if (has_texts)
        return fail(
            Errc::invalid_argument,
            fmt::format(
                "the column '{}' has both number cells and text cells, so '{}' is ambiguous. Set "
                "'decimal' to the mark that the mapping expects, and deliver the file again",
                name, cell.text()));
      std::string text = cell.text();
      text[text.find(mark)] = takes_number ? '.' : point->second;
      const bool is_number = takes_number && json::is_number(text);
      cell = is_number ? Value::number(std::move(text)) : Value::string(std::move(text));
    }
  }
  return {};
}

// Returns true if the name of a record field suggests that it holds a quantity.
bool names_quantity(const std::string& field) {
  constexpr std::array names{
      "amount",  "available", "book",     "cancelled", "count",     "expected", "good",  "open",
      "ordered", "picked",    "put_away", "received",  "requested", "rework",   "scrap", "shipped"};
  const std::string name = lower(field);
  return name.find("quantity") != std::string::npos || name.find("qty") != std::string::npos ||
         std::ranges::contains(names, name);
}

void collect_quantities(const Value& value, std::vector<std::string>& quantities) {
  if (value.is(Type::array))
    for (const Value& item : value.items()) collect_quantities(item, quantities);
  if (!value.is(Type::object)) return;
  for (const auto& [name, member] : value.members()) {
    const bool is_scalar = member.is(Type::string) || member.is(Type::number);
    if (is_scalar && names_quantity(name) && json::is_number(member.text()))
      quantities.push_back(member.text());
    collect_quantities(member, quantities);
  }
}

// The record keys and quantities from a trial run of the mapping. Only the mapping determines
// whether a column holds a quantity or, for example, a price. A trial run with a changed cell
// reveals which outputs depend on that cell.
struct MappingTrial {
  std::vector<std::string> keys, quantities;
};

std::optional<MappingTrial> try_mapping(const Mapping& mapping, const Value& document,
                                        const char* id = "1") {
  const auto mapped = mapping.apply(document, {"file", id, "1", "2026-01-01T00:00:00Z"});
  if (!mapped) return std::nullopt;
  MappingTrial trial;
  for (const MappedRecord& record : mapped->records) {
    trial.keys.push_back(record.key);
    collect_quantities(record.value, trial.quantities);
  }
  return trial;
}

// Runs the mapping with a changed value in `cell`. The cell is part of `document` and is restored
// afterwards.
std::optional<MappingTrial> try_other_value(const Mapping& mapping, const Value& document,
                                            Value& cell) {
  std::string other = cell.text();
  if (const std::size_t digit = other.find_first_of("123456789"); digit != std::string::npos)
    other[digit] = other[digit] == '1' ? '2' : '1';
  else
    other += 'x';
  Value before = std::exchange(cell, Value::string(std::move(other)));
  auto trial = try_mapping(mapping, document);
  cell = std::move(before);
  return trial;
}

// Returns true if the record keys of a single-row message depend only on merged cells. The row then
// overwrites the records of the row above, so no quantity is counted twice.
bool repeats_records(Value& row, const json::Array& merged, const Mapping& mapping,
                     const MappingTrial& real) {
  for (std::size_t at = 0; at < row.members().size(); ++at) {
    if (std::ranges::any_of(
            merged, [at](const Value& one) { return json::number_at(one, "column") == at; }))
      continue;
    const auto other = try_other_value(mapping, row, row.members()[at].second);
    if (!other || other->keys != real.keys) return false;
  }
  // The keys must not depend on the message ID either, which differs for each row.
  return try_mapping(mapping, row, "2").value_or(real).keys == real.keys;
}

// Rejects a message in which a merged cell supplies a quantity for several rows.
Result<void> check_merged_cells(Value& document, const json::Array& merged,
                                const Mapping& mapping) {
  const auto real = merged.empty() ? std::nullopt : try_mapping(mapping, document);
  if (!real) return {};
  const std::span<Value> rows = rows_within(document);
  for (const Value& merged_cell : merged) {
    const std::size_t row = json::number_at(merged_cell, "row"),
                      column = json::number_at(merged_cell, "column");
    if (row >= rows.size() || column >= rows[row].members().size()) continue;
    auto& [name, cell] = rows[row].members()[column];
    // Skips cells that do not start with a nonzero number.
    if (cell.text().find_first_of("123456789") != cell.text().find_first_not_of("+-0.,")) continue;
    // The cell supplies a quantity if changing it changes the value of a mapped quantity.
    const auto other = try_other_value(mapping, document, cell);
    if (!other || other->quantities.size() != real->quantities.size() ||
        other->quantities == real->quantities)
      continue;
    // A single-row message is accepted if it only overwrites the records of the row above, because
    // no quantity is then counted twice. The pointer comparison detects a single-row message, for
    // which `rows` is the document itself.
    if (rows.data() == &document && repeats_records(document, merged, mapping, *real)) return {};
    return fail(
        Errc::invalid_argument,
        fmt::format(
            "the quantity {} in the column '{}' is merged across several rows, so it would be "
            "counted more than once. Delete the extra rows, or give each row its own quantity",
            cell.text(), name));
  }
  return {};
}

}  // namespace

CellOrigins origins_of(const text::TableRow& row) {
  CellOrigins cells;
  cells.rows = 1;
  for (const std::size_t column : row.merged)
    if (column < row.fields.size() && row.fields[column] != "0") cells.merged.emplace(column, 0);
  for (std::size_t at = 0; at < std::min(row.is_number.size(), row.fields.size()); ++at)
    if (const char mark = fraction_mark(row.fields[at]); mark != '\0')
      (row.is_number[at] ? cells.numbers : cells.texts).emplace(at, mark);
  return cells;
}

void append_origins(CellOrigins& cells, const CellOrigins& below) {
  for (const auto& [column, row] : below.merged) cells.merged.try_emplace(column, cells.rows + row);
  cells.numbers.insert(below.numbers.begin(), below.numbers.end());
  cells.texts.insert(below.texts.begin(), below.texts.end());
  cells.rows += below.rows;
}

std::string cells_parameter(const FilePart& part) {
  json::Array merged, numbers;
  for (const auto& [column, row] : part.cells.merged)
    merged.push_back(
        Value::object({{"column", Value::number(column)}, {"row", Value::number(row)}}));
  for (const auto& [column, mark] : part.cells.numbers)
    numbers.push_back(
        Value::object({{"column", Value::number(column)},
                       {"mark", Value::string(std::string(1, mark))},
                       {"mixed", Value::boolean(part.cells.texts.contains({column, mark}))}}));
  if (merged.empty() && numbers.empty()) return {};
  const std::string_view rows =
      std::string_view{part.body}.substr(part.is_rejected ? part.body.find('\n') + 1 : 0);
  return std::string{cells_marker} +
         json::to_text(Value::object({{"of", Value::string(content_hash(rows))},
                                      {"merged", Value::array(std::move(merged))},
                                      {"numbers", Value::array(std::move(numbers))}}));
}

Result<void> fit_cells(Value& document, const integration::RawMessage& message,
                       const FileForm& form, const Mapping& mapping) {
  TRY(check_error_cells(document, form.csv.columns, mapping));
  const std::size_t at = message.content_type.find(cells_marker);
  if (at == std::string::npos) return {};
  TRY_ASSIGN(const Value cells, json::parse(message.content_type.substr(at + cells_marker.size())));
  // If an operator has edited the dead letter, the stored cell positions may no longer apply.
  const bool is_edited = text_of(cells, "of") != content_hash(message.body);
  TRY(fit_number_cells(document, json::items_at(cells, "numbers"), is_edited, mapping));
  if (is_edited) return {};
  return check_merged_cells(document, json::items_at(cells, "merged"), mapping);
}

}  // namespace mainstay::adapters
