// The part of ImportSource that converts the cells of the current row, `row_`, to JSON values. A
// table is a CSV file or a sheet of a workbook. Only a sheet says which cells are numbers or dates,
// and how it displays them.
//
// A row is converted in two steps. object_of_row() parses the cells of --as-json. Its result is
// hashed for the saved position, so it must stay the same between releases. converted() then gives
// each cell the type that the collection's declaration requires, or leaves that to the column
// table's mapping. Either way, integration::CellReader has the rules for numbers and dates.
//
// A schema's check() returns a violation, so a true result means that the value is invalid.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

using integration::CellType;

namespace {

Failure bad_cell(const std::string& column, const std::string& cell, const std::string& why) {
  return fail(Errc::invalid_argument,
              fmt::format("column '{}' has '{}', which {}", column, on_one_line(cell), why));
}

// Returns true if the field starts with an apostrophe that protects it from a spreadsheet.
bool is_protected_cell(const std::string& field) {
  return field.starts_with('\'') && !field.ends_with('\'') &&
         (is_digit(field[1]) || text::as_text_cell(field.substr(1)) == field);
}

bool lists_column(const std::vector<std::size_t>& columns, std::size_t at) {
  return std::ranges::count(columns, at) != 0;
}

// Returns the digits that a sheet stores for a numeric cell, or "" for any other cell. They differ
// from the cell's text if its format shows the number as a code, such as 012-345.
std::string sheet_number(const text::TableRow& row, std::size_t at) {
  if (row.displays.empty()) return "";
  return row.is_number[at] && row.displays[at].unmasked.empty() ? row.fields[at]
                                                                : row.displays[at].unmasked;
}

bool is_text_type(CellType type) {
  return type == CellType::any || type == CellType::text || type == CellType::code ||
         type == CellType::unit;
}

}  // namespace

// Returns a cell's text without the protective apostrophe of `export --spreadsheet`.
std::string ImportSource::cell_text(std::size_t at) const {
  return has_text_cells_ ? text::of_text_cell(row_.fields[at]) : row_.fields[at];
}

// Converts a cell to this type. A blank cell becomes an empty one.
Result<json::Value> ImportSource::read_cell(std::size_t at, const json::Value& cell,
                                            CellType type) const {
  const std::string digits = integration::is_numeric(type) ? sheet_number(row_, at) : "";
  auto value =
      digits.empty() ? cells_.read(cell, type) : cells_.read(json::Value::number(digits), type);
  if (value) return *value ? std::move(**value) : text("");
  // The rules name the settings of a column table, which this import does not have.
  std::string why = on_one_line(value.error().message);
  if (why.contains("Set 'decimal'"))
    why += ", with --decimal point or --decimal comma";
  else if (why.contains("Set '") || why.contains("'values'"))
    why += ", in the file of --column-table";
  return fail(Errc::invalid_argument, fmt::format("column '{}': {}", columns_[at].title, why));
}

// Returns the row as an object whose fields have the titles of the columns. Fails for a row of
// totals, and for a key that a spreadsheet has shortened.
Result<json::Value> ImportSource::object_of_row() {
  if (!row_.fault.empty()) return fail(Errc::invalid_argument, row_.fault);
  json::Value object = json::Value::object();
  object.members().reserve(columns_.size());
  for (std::size_t at = 0; at < columns_.size(); ++at)
    if (!columns_[at].title.empty() || !row_.fields[at].empty())
      object.members().emplace_back(columns_[at].title, json::Value::string(cell_text(at)));
  if (!options_.keep_totals && row_.is_totals)
    return fail(Errc::invalid_argument,
                "this row contains totals and is not a record. To import it, use --keep-totals");
  for (std::size_t at = 0; at < columns_.size(); ++at) {
    const Column& column = columns_[at];
    if (column.is_key && text::is_cut_number(cell_text(at)))
      return bad_cell(column.title, cell_text(at),
                      "is a key that a spreadsheet has shortened. Format the column as text and "
                      "save the file again");
    if (column.is_json && cell_text(at).empty()) {
      object.erase(column.title);  // An empty cell means that the field is absent.
    } else if (column.is_json) {
      TRY_ASSIGN(*object.find(column.title), read_cell(at, text(cell_text(at)), CellType::json));
    }
  }
  return object;
}

// Fails if the cell of a key or a dimension is not the code that its author saw. It would name
// another record or balance.
Result<void> ImportSource::check_code_cell(std::size_t at, const std::string& cell) const {
  const std::string& title = columns_[at].title;
  if (text::is_cut_number(cell))
    return bad_cell(title, cell,
                    "is a code that a spreadsheet has shortened. Format the column as text and "
                    "save the file again");
  if (!has_text_cells_ && is_protected_cell(cell))
    return bad_cell(title, cell,
                    "starts with an apostrophe. To remove the first apostrophe of each cell, put "
                    "one before the name of the first column");
  if (!is_sheet()) return {};
  if (row_.displays[at].has_label)
    return bad_cell(title, cell,
                    "lacks the text that the cell's format adds. Enter codes in full, as text");
  if (row_.is_number[at] && cell.contains('.'))
    return bad_cell(
        title, cell,
        "is a number with a fraction, so 2.1 and 2.10 are the same. Enter codes as text");
  return {};
}

// Warns about a date cell of a sheet that hides its time of day, or that may have been a code.
void ImportSource::check_sheet_cell(std::size_t at, const std::string& cell) {
  const Column& column = columns_[at];
  if (lists_column(row_.hidden_times, at))
    note_cell(
        column.title, cell,
        "comes from a date cell. To keep its time of day, choose a format that shows the time");
  if (column.is_dimension && lists_column(row_.dates, at))
    note_cell(column.title, cell,
              "comes from a date cell. If the spreadsheet has converted a code, enter it as text");
}

// Converts a cell to the type of its column. The `data` column of a ledger is parsed as JSON if it
// starts with a brace.
Result<json::Value> ImportSource::converted_cell(std::size_t at, json::Value cell) {
  const Column& column = columns_[at];
  const record::Schema* schema = options_.declaration.schema.get();
  const bool is_data = options_.ledger && column.field == "data" && !plan_.mapping;
  if (is_data && !column.is_json && cell.text().starts_with('{')) {
    auto data = json::parse(cell.text());
    if (!data) return bad_cell(column.title, cell.text(), "is not valid JSON");
    // The cell stays text only if the schema rejects the parsed value but accepts the text.
    if (schema == nullptr || schema->check(cell) || !schema->check(*data)) cell = *std::move(data);
  }
  json::Value* time = is_data && options_.dates_entries ? cell.find("time") : nullptr;
  if (time != nullptr && time->is(json::Type::string)) {
    TRY_ASSIGN(*time, read_cell(at, *time, CellType::time));
  }
  const bool is_scalar = cell.is(json::Type::string) || cell.is(json::Type::number);
  if (!is_scalar || cell.text().empty() || (column.is_json && !column.is_quantity)) return cell;
  if (!column.choices.empty()) {
    const auto spelled = std::ranges::find(column.choices, cell.text(), json::to_text);
    const bool is_text =
        spelled == column.choices.end() || std::ranges::contains(column.choices, cell);
    return is_text ? cell : *spelled;
  }
  if (is_data || is_text_type(column.type)) {
    check_sheet_cell(at, cell.text());
    // A code keeps its spaces, but is rejected if a spreadsheet has shortened it.
    if (column.type == CellType::code && !plan_.mapping) TRY(read_cell(at, cell, column.type));
    return cell;
  }
  if (!plan_.mapping) return read_cell(at, cell, column.type);
  const std::string digits = integration::is_numeric(column.type) ? sheet_number(row_, at) : "";
  return digits.empty() ? cell : json::Value::number(digits);
}

// Converts each cell of `object`, which comes from object_of_row(), and gives it its field's name.
// The cells that are not imported are left out.
Result<json::Value> ImportSource::converted(json::Value object) {
  // A merged cell repeats its number in each of its rows, which would duplicate an amount. If the
  // key is merged too, the rows are one record, unless each is a line of a document.
  bool has_own_key = has_groups();
  for (std::size_t at = 0; at < columns_.size(); ++at)
    has_own_key = has_own_key || (columns_[at].is_key && !lists_column(row_.merged, at));
  json::Object fields;
  auto member = object.members().begin();
  for (std::size_t at = 0; at < columns_.size() && member != object.members().end(); ++at) {
    const Column& column = columns_[at];
    if (member->first != column.title) continue;  // The empty cell was left out.
    json::Value& cell = (member++)->second;
    if (!column.is_used || lists_column(row_.ignored, at)) continue;
    if (column.is_quantity && has_own_key && !column.is_key && lists_column(row_.merged, at))
      return fail(Errc::invalid_argument,
                  "the quantity is merged with the row above, so it would count twice. "
                  "Delete this row, or unmerge the cell and give this row its own quantity");
    if ((column.is_key || column.is_dimension) && is_text_type(column.type) && !column.is_json)
      TRY(check_code_cell(at, cell.text()));
    auto value = converted_cell(at, cell);
    // A single key column need not be in the record, so it stays text if it has another form.
    if (!value && column.field != options_.key) return value;
    fields.emplace_back(column.name, value ? *std::move(value) : std::move(cell));
  }
  return json::Value::object(std::move(fields));
}

// In a file from `export --spreadsheet`, converts a text cell to the type of the stored field. For
// example, "12" becomes a number again. `stored` is a null pointer if the record lacks the field.
// Returns false for an empty cell that stands for an absent field.
bool ImportSource::keep_type(const std::string& field, json::Value& cell,
                             const json::Value* stored) {
  const auto column = std::ranges::find(columns_, field, &Column::field);
  if (column == columns_.end() || column->is_json || !cell.is(json::Type::string) ||
      (stored != nullptr && stored->is(json::Type::string)))
    return true;
  // An empty cell becomes a JSON null if the stored field is null. Otherwise, the field is dropped.
  const bool is_null = stored != nullptr && stored->is(json::Type::null);
  if (cell.text().empty()) {
    if (is_null) cell = json::Value{};
    return is_null;
  }
  if (stored == nullptr || is_null) return true;
  // Text such as "3,4" is read as a number only if the user has given --decimal.
  if (stored->is(json::Type::number) && options_.decimal.empty() && !json::is_number(cell.text()))
    return true;
  const auto at = static_cast<std::size_t>(column - columns_.begin());
  const auto value = cell.text() == json::to_text(*stored) ? Result<json::Value>{*stored}
                                                           : read_cell(at, cell, CellType::json);
  if (value && value->is(stored->type())) cell = *value;
  return true;
}

void ImportSource::fit_to_stored(ImportItem& item) {
  if (!item.stored || !is_table() || plan_.mapping) return;
  const json::Value& stored = *item.stored;
  const json::Value* key = stored.find(options_.key);
  const bool has_key =
      key != nullptr && (*key == text(item.key) || json::to_text(*key) == item.key);
  if (!has_text_cells_ && !has_key) return;
  json::Value value = item.value;
  // In a table with only the columns "key" and "value", each cell holds a record's whole value.
  const bool has_fields = options_.key != "key" || columns_.size() != 2 || !table().column("value");
  if (!value.is(json::Type::object)) {
    if (has_text_cells_) keep_type("value", value, &stored);
  } else if (has_fields) {
    for (auto& [field, cell] : std::exchange(value.members(), {}))
      if (!has_text_cells_ || keep_type(field, cell, stored.find(field)))
        value.members().emplace_back(std::move(field), std::move(cell));
    if (has_key) value.set(options_.key, *key);
  }
  // If the adjusted value violates the schema, the value from the file is used. With --merge, the
  // value is only a part of the record, so the schema does not apply to it.
  const record::Schema* schema = options_.declaration.schema.get();
  if (options_.merge || schema == nullptr || !schema->check(value)) item.value = std::move(value);
}

Result<void> ImportSource::check_stored_types(const ImportItem& item) const {
  if (!item.stored) return {};
  // If the stored record violates the schema, the schema may be what asks for text.
  const record::Schema* schema = options_.declaration.schema.get();
  for (const Column& column : columns_) {
    if (column.is_json || !column.choices.empty() || !is_text_type(column.type)) continue;
    if (plan_.mapping && !column.is_used) continue;
    const auto field_in = [&column](const json::Value& value) {
      const bool is_whole = column.field == "value" && !value.is(json::Type::object);
      return is_whole ? &value : value.find(column.field);
    };
    const json::Value *before = field_in(*item.stored), *after = field_in(item.value);
    if (before == nullptr || after == nullptr || !after->is(json::Type::string) ||
        before->is(json::Type::string) || before->is(json::Type::null))
      continue;
    if (schema != nullptr && schema->check(*item.stored)) return {};
    return bad_cell(
        column.title, after->text(),
        std::string{"would replace a stored value of another type with text. To keep the type, "} +
            (plan_.mapping ? "set `type` in the column table" : "name the column in --as-json"));
  }
  return {};
}

}  // namespace mainstay::tool
