// The part of ImportSource that converts the cells of the current row, `row_`, to JSON values. A
// table is a CSV file or a sheet of a workbook. Only a sheet says which cells are numbers or dates,
// and how it displays them.
//
// A row is converted in two steps. object_of_row() parses the cells of --as-json. Its result is
// hashed for the saved position, so it must stay the same between releases. converted() then gives
// each cell the type that the collection's declaration requires.
//
// A schema's check() returns a violation, so a true result means that the value is invalid.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/local_date.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/text/damage.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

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

// Removes floating-point noise from a number that should have at most `scale` decimal places. For
// example, a spreadsheet calculates 100.3-100.1 as 0.200000000000003.
std::string without_binary_noise(const std::string& digits, unsigned scale) {
  constexpr unsigned reliable_places = 9;
  if (scale >= reliable_places || integration::decimal_text(digits, {scale})) return digits;
  const auto rounded =
      integration::decimal_text(digits, {reliable_places, integration::Rounding::half_even});
  return rounded ? integration::decimal_text(*rounded, {scale}).value_or(digits) : digits;
}

// Converts a timestamp to UTC, as the standard collections require. Other cells are returned
// unchanged. A time without a zone is an error.
Result<json::Value> moment_of_cell(const std::string& column, const json::Value& cell) {
  const auto time = time_parts_of(cell.text());
  if (!time || !time->is_time_of_day()) return cell;
  if (time->zone.empty())
    return bad_cell(column, cell.text(),
                    "has no time zone. Write the time as text with its offset, such as "
                    "2026-11-30T16:00+08:00");
  if (time->ends_as_rfc3339 && time->zone == "Z") return cell;
  std::string utc = time_text(std::chrono::floor<std::chrono::seconds>(time->unix_time()).count());
  if (!time->fraction.empty()) utc.insert(utc.size() - 1, "." + time->fraction);
  return text(utc);
}

// Converts `time` in the `data` of a ledger entry to UTC if the schema rejects it as written.
Result<json::Value> with_utc_time(json::Value data, const record::Schema* schema) {
  json::Value* time = data.find("time");
  if (schema == nullptr || time == nullptr || !time->is(json::Type::string)) return data;
  if (const auto violation = schema->check(data); violation && violation->pointer == "/time") {
    TRY_ASSIGN(*time, moment_of_cell("data", *time));
  }
  return data;
}

// Returns true if the row's key is a label such as "Total", and its other cells are amounts.
bool has_only_totals(const json::Value& row, const std::string& key_name) {
  if (!text::is_totals_label(text_of(row, key_name))) return false;
  std::vector<std::string> fields{text_of(row, key_name)};
  for (const auto& [name, field] : row.members())
    if (name != key_name) fields.push_back(field.text());
  return text::is_totals_row(fields, 0) || text::is_full_totals_row(fields);
}

}  // namespace

// Returns a cell's text without the protective apostrophe of `export --spreadsheet`.
std::string ImportSource::cell_text(std::size_t at) const {
  return has_text_cells_ ? text::of_text_cell(row_.fields[at]) : row_.fields[at];
}

// Parses a cell as a JSON value, or as a number in a local form such as 1.234,50.
Result<json::Value> ImportSource::json_of_cell(std::size_t at, const std::string& cell) {
  if (const std::string digits = sheet_number(row_, at); !digits.empty())
    return json::parse(digits);
  const std::string small = lower(cell);  // Spreadsheets write TRUE, or WAHR in German.
  if (small == "wahr" || small == "falsch") return json::Value::boolean(small == "wahr");
  auto value = json::parse(small == "true" || small == "false" || small == "null" ? small : cell);
  if (value && (!value->is(json::Type::number) || all_digits(cell))) return value;
  const auto digits = marks_.number_of(columns_[at].title, cell, false);
  if (!digits) return bad_cell(columns_[at].title, cell, digits.error().message);
  return json::Value::number(*digits);
}

// Converts a quantity cell to decimal text. For a ledger, a numeric cell of a sheet with too many
// decimal places is rounded if the sheet also displays it within the ledger's `scale`.
Result<json::Value> ImportSource::quantity_of_cell(std::size_t at, const json::Value& cell) {
  const Column& column = columns_[at];
  std::string digits = sheet_number(row_, at);
  if (digits.empty()) {
    if (column.is_json) return text(cell.text());
    const auto read = marks_.number_of(column.title, cell.text(), true);
    if (!read) return bad_cell(column.title, cell.text(), read.error().message);
    return text(*read);
  }
  if (!options_.declaration.ledger) return text(digits);
  const unsigned scale = options_.declaration.ledger->scale;
  digits = without_binary_noise(digits, scale);
  if (row_.displays[at].places > scale || integration::decimal_text(digits, {scale}))
    return text(digits);
  note_cell(column.title, digits,
            fmt::format("is rounded to the ledger's {} decimal places", scale));
  return text(
      integration::decimal_text(digits, {scale, integration::Rounding::half_up}).value_or(digits));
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
  if (!options_.keep_totals && has_only_totals(object, key_fields_.front()))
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
      TRY_ASSIGN(*object.find(column.title), json_of_cell(at, cell_text(at)));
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

// Warns about a cell that stays text, if it has lost digits or is a date that does not sort.
void ImportSource::check_text(std::size_t at, const std::string& cell) {
  Column& column = columns_[at];
  const bool is_code = column.is_key || column.is_dimension;
  if (!is_code && is_digit(cell.front()) && cell.find("E+") != cell.npos &&
      !text::damage_of(cell).empty())
    note_cell(column.title, cell,
              "looks like a code that a spreadsheet has shortened. It is imported as written");
  if ((column.is_indexed || is_sheet()) && is_local_date(cell))
    note_cell(column.title, cell,
              column.is_indexed
                  ? "stays text. Write dates such as 2024-01-31, which its index needs"
                  : "stays text. To get dates such as 2024-01-31, convert the column to dates");
  // A spreadsheet replaces all digits after the 15th with zeros. If any number in the column has
  // other digits there, the zeros are real.
  constexpr std::size_t kept_digits = 15, long_digits_min = 18;
  if (column.has_long_digits || cell.size() < long_digits_min || cell.front() == '0' ||
      !all_digits(cell))
    return;
  const std::string what =
      "has only zeros after its 15th digit, so a spreadsheet may have cut it. It is imported as "
      "written";
  column.has_long_digits = cell.find_first_not_of('0', kept_digits) != cell.npos;
  if (column.has_long_digits)
    std::erase_if(notes_.groups, [&](const auto& one) { return one.topic == column.title + what; });
  else
    note_cell(column.title, cell, what);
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

// Converts a cell according to the kind of its column. The `data` column of a ledger is parsed as
// JSON if it starts with a brace.
Result<json::Value> ImportSource::converted_cell(std::size_t at, json::Value cell) {
  const Column& column = columns_[at];
  const record::Schema* schema = options_.declaration.schema.get();
  const bool is_data = options_.ledger && column.field == "data";
  if (!cell.is(json::Type::string) && !cell.is(json::Type::number))
    return is_data ? with_utc_time(std::move(cell), schema) : std::move(cell);
  const std::string& content = cell.text();
  if (content.empty()) return cell;
  if (column.kind == ColumnKind::quantity) return quantity_of_cell(at, cell);
  if (column.is_json) return cell;
  if (column.kind == ColumnKind::choice) return choice_of_cell(options_, column.field, content);
  if (column.kind == ColumnKind::typed) return json_of_cell(at, content);
  if (column.kind == ColumnKind::moment) return moment_of_cell(column.title, cell);
  if (is_data && content.starts_with('{')) {
    auto data = json::parse(content);
    if (!data) return bad_cell(column.title, content, "is not valid JSON");
    // The cell stays text only if the schema rejects the parsed value but accepts the text.
    if (schema == nullptr || schema->check(cell) || !schema->check(*data))
      return with_utc_time(*std::move(data), schema);
    return cell;
  }
  check_text(at, content);
  if (is_sheet()) check_sheet_cell(at, content);
  return cell;
}

// Converts each cell of `object`, which comes from object_of_row(), and gives it its field's name.
// The cells that are not imported are left out.
Result<json::Value> ImportSource::converted(json::Value object) {
  // A merged cell repeats its number in each of its rows, which would duplicate an amount. If the
  // key is merged too, the rows are one record.
  bool has_own_key = false;
  for (std::size_t at = 0; at < columns_.size(); ++at)
    has_own_key = has_own_key || (columns_[at].is_key && !lists_column(row_.merged, at));
  json::Object fields;
  auto member = object.members().begin();
  for (std::size_t at = 0; at < columns_.size() && member != object.members().end(); ++at) {
    const Column& column = columns_[at];
    if (member->first != column.title) continue;  // The empty cell was left out.
    json::Value& cell = (member++)->second;
    if (!column.is_used || lists_column(row_.ignored, at)) continue;
    if (has_own_key && !column.is_key && lists_column(row_.merged, at)) {
      if (column.kind == ColumnKind::quantity || (options_.ledger && column.field == "quantity"))
        return fail(Errc::invalid_argument,
                    "the quantity is merged with the row above, so it would count twice. "
                    "Delete this row, or unmerge the cell and give this row its own quantity");
      if (!options_.ledger && json::is_number(row_.fields[at]))
        note_cell(column.title, row_.fields[at],
                  "is merged with the row above, so each row gets the whole number. If it is an "
                  "amount, unmerge the cell");
    }
    if ((column.is_key || column.is_dimension) && column.kind == ColumnKind::text &&
        !column.is_json)
      TRY(check_code_cell(at, cell.text()));
    auto value = converted_cell(at, cell);
    // A single key column need not be in the record, so it stays text if it has another form.
    if (!value && column.field != options_.key) return value;
    fields.emplace_back(column.field, value ? *std::move(value) : std::move(cell));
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
                                                           : json_of_cell(at, cell.text());
  if (value && value->is(stored->type())) cell = *value;
  return true;
}

void ImportSource::fit_to_stored(ImportItem& item) {
  if (!item.stored || !is_table()) return;
  const json::Value& stored = *item.stored;
  const json::Value* key = stored.find(options_.key);
  const bool has_key =
      key != nullptr && (*key == text(item.key) || json::to_text(*key) == item.key);
  if (!has_text_cells_ && !has_key) return;
  json::Value value = item.value;
  // In a table with only the columns "key" and "value", each cell holds a record's whole value.
  const bool has_fields = options_.key != "key" || columns_.size() != 2 ||
                          !std::get<text::Table>(reader_).column("value");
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
    if (column.is_json || column.kind != ColumnKind::text) continue;
    const auto field_in = [&column](const json::Value& value) {
      const bool is_whole = column.field == "value" && !value.is(json::Type::object);
      return is_whole ? &value : value.find(column.field);
    };
    const json::Value *before = field_in(*item.stored), *after = field_in(item.value);
    if (before == nullptr || after == nullptr || !after->is(json::Type::string) ||
        before->is(json::Type::string) || before->is(json::Type::null))
      continue;
    if (schema != nullptr && schema->check(*item.stored)) return {};
    return bad_cell(column.title, after->text(),
                    "would replace a stored value of another type with text. To keep the type, "
                    "name the column in --as-json");
  }
  return {};
}

}  // namespace mainstay::tool
