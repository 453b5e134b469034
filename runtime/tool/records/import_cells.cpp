// The part of the class ImportSource (import_source.hpp) that converts the cells of a table to JSON
// values, starting at read_cells(). A table is a CSV file or a sheet of an Excel workbook. Only a
// workbook says which cells are numbers (is_number_cell()) and how it displays them (display_of()).
//
// The file has three kinds of functions:
//
//   read_…           convert a cell according to the kind of its column
//   check_…, note…   change no value, but add a "note", which is a warning for the user about a
//                    cell that a spreadsheet may have damaged
//   fit_to_stored()  restores the types of fields from the stored record, using keep_type()
//
// They use these members:
//
//   options_         the command's options, and the declaration of the collection
//   reader_          the table that is being read
//   position_        the progress in the file; `lines` is the number of the current line
//   displays_        the number format of each cell of the current row of a workbook
//   notes_           the notes, by topic
//   code_columns_    the workbook columns in which a code was seen
//   unused_columns_  the columns that are not imported
//   has_text_cells_  true if the file comes from `mainstay export --spreadsheet`
//
// A note can be conditional, because later rows may confirm or refute a suspicion. notices()
// decides at the end which notes are shown.
//
// A "code" is an identifier such as an item or lot number, which must stay text. A schema's check()
// returns a violation, so a true result means that the value is invalid.
//
// The saved position of an import contains a hash of its lines. The conversion runs after a line is
// hashed, so that positions saved by earlier releases stay valid.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/text/damage.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

namespace {

constexpr std::uint64_t repeated_lines_named_max = 20;

// Removes floating-point noise from a number that should have at most `scale` decimal places. For
// example, a spreadsheet calculates 100.3-100.1 as 0.200000000000003.
std::string without_binary_noise(const std::string& digits, unsigned scale) {
  constexpr unsigned reliable_places = 9;
  if (scale >= reliable_places || integration::decimal_text(digits, {scale})) return digits;
  const auto rounded =
      integration::decimal_text(digits, {reliable_places, integration::Rounding::half_even});
  return rounded ? integration::decimal_text(*rounded, {scale}).value_or(digits) : digits;
}

// Returns true if the field starts with an apostrophe that seems to protect it from conversion by a
// spreadsheet.
bool is_protected_cell(const std::string& field) {
  return field.starts_with('\'') && !field.ends_with('\'') &&
         (is_digit(field[1]) || text::as_text_cell(field.substr(1)) == field);
}

// Converts a timestamp to UTC, as the standard collections require. Other cells are returned
// unchanged. A time without a zone is an error.
Result<json::Value> moment_of_cell(const std::string& column, const json::Value& cell) {
  const auto time = time_parts_of(cell.text());
  if (!time || !time->is_time_of_day()) return cell;
  if (time->zone.empty())
    return fail(Errc::invalid_argument, "column '" + column + "' has '" + cell.text() +
                                            "', which has no time zone. Write the time as text "
                                            "with its offset, such as 2026-11-30T16:00+08:00");
  if (time->ends_as_rfc3339 && time->zone == "Z") return cell;
  std::string utc = time_text(std::chrono::floor<std::chrono::seconds>(time->unix_time()).count());
  if (!time->fraction.empty()) utc.insert(utc.size() - 1, "." + time->fraction);
  return text(utc);
}

// Returns true if the column's name suggests that it holds codes. The Chinese endings mean
// "number", "code", "location" or "batch".
bool names_code(const std::string& column) {
  const std::string name = lower(column);
  for (const char* word : {"item", "lot", "location", "bin", "batch", "serial", "sku", "物料"})
    if (name == word) return true;
  for (const char* ending : {"号", "號", "码", "碼", "库位", "货位", "储位", "仓位", "批次"})
    if (name.ends_with(ending)) return true;
  return false;
}

// Returns true for text such as A-12 or 1-2-30, and false for an amount, a date, a time or prose.
bool looks_like_code(const std::string& field) {
  return std::ranges::any_of(field, is_digit) && field.find_first_of(" :,") == std::string::npos &&
         !json::is_number(field) && !time_parts_of(field) && !text::is_local_date(field);
}

std::string repair_advice(const ImportOptions& options) {
  return std::string{". "} +
         (options.ledger ? "Reverse wrong entries, and import their lines with new IDs"
                         : "Delete records with a wrong key, and import again with --restart");
}

}  // namespace

bool ImportSource::is_number_cell(const std::string& column) const {
  const auto at = std::get<text::Table>(reader_).column(column);
  return at && *at < is_number_.size() && is_number_[*at];
}

const text::NumberDisplay& ImportSource::display_of(const std::string& column) const {
  static const text::NumberDisplay plain;
  if (displays_.empty()) return plain;
  const auto at = std::get<text::Table>(reader_).column(column);
  return at ? displays_[*at] : plain;
}

// Parses a cell as a JSON value. A numeric cell of a workbook is parsed directly, because --decimal
// applies only to numbers that are written as text.
Result<json::Value> ImportSource::value_of_cell(const std::string& column,
                                                const std::string& field) const {
  // A cell's format can display a number as a code, such as 012-345. `field` is then the displayed
  // text, and `unmasked` has the stored digits, which are parsed instead.
  if (const std::string& stored = display_of(column).unmasked; !stored.empty())
    return json::parse(stored);
  return is_number_cell(column) ? json::parse(field) : typed(column, field);
}

// Adds the warning `notice`, and returns its Note so that the caller can make it conditional.
// `topic` is an internal key that merges equal warnings. If the topic already has a warning,
// `notice` is dropped and only `line` is added to that warning, unless `line` is 0.
ImportSource::Note& ImportSource::note(const std::string& topic, std::string notice,
                                       std::uint64_t line) {
  const auto [at, is_new] = notes_.try_emplace(topic, Note{std::move(notice)});
  Note& one = at->second;
  // The note's text already names its first line. Each further line with the same topic counts as
  // one repetition, however many of its cells match, and the first few of these lines are listed.
  if (std::exchange(one.last_line, line) != line && !is_new && line != 0 &&
      ++one.repeats <= repeated_lines_named_max)
    one.lines.append(one.repeats == 1 ? "" : ", ").append(std::to_string(line));
  return one;
}

// Adds a warning about the cell `field`. `what` describes the problem. If `line` is 0, the current
// line is named.
ImportSource::Note& ImportSource::note_cell(const std::string& column, const std::string& field,
                                            const std::string& what, std::uint64_t line) {
  if (line == 0) line = position_.lines;
  return note(column + what,
              fmt::format("line {}: column '{}' has '{}', which {}", line, column,
                          on_one_line(field), what),
              line);
}

// Warns that a spreadsheet may have converted a code to a number or date. The warning is shown only
// if the column holds codes, judging by its name or by any of its other cells.
void ImportSource::note_conversion(const std::string& column, const std::string& field,
                                   const std::string& what, std::uint64_t line) {
  Note& one = note_cell(column, field, what + repair_advice(options_), line);
  if (one.repeats == 0 && !is_code(column)) one.needs_codes_in = column;
}

// Converts a quantity cell to decimal text. For a ledger, a numeric workbook cell with too many
// decimal places is rounded if the sheet also displays it within the ledger's `scale`.
Result<void> ImportSource::read_quantity(const std::string& column, json::Value& cell) {
  const std::string& unmasked = display_of(column).unmasked;
  std::string digits = unmasked.empty() ? cell.text() : unmasked;
  // A number such as 007.5 is a valid decimal but not valid JSON, and is kept as written.
  const bool is_padded =
      !json::is_number(digits) && options_.decimal != "comma" && Decimal::parse(digits);
  if (cell.is(json::Type::string) && !is_padded) {
    TRY_ASSIGN(const json::Value value, value_of_cell(column, digits));
    if (value.is(json::Type::number)) digits = value.text();
  }
  if (options_.declaration.ledger && is_number_cell(column)) {
    const unsigned scale = options_.declaration.ledger->scale;
    digits = without_binary_noise(digits, scale);
    if (display_of(column).places <= scale && !integration::decimal_text(digits, {scale})) {
      note_cell(column, digits, fmt::format("is rounded to the ledger's {} decimal places", scale));
      digits = integration::decimal_text(digits, {scale, integration::Rounding::half_up})
                   .value_or(digits);
    }
  }
  cell = text(digits);
  return {};
}

// Returns true if the column holds codes, such as item numbers. That is the key column, a column
// whose name suggests codes, or any column of a ledger except `data` and the posting time.
bool ImportSource::is_code(const std::string& column) const {
  return column == options_.key || names_code(column) ||
         (options_.ledger && column != "data" && column != options_.time_column);
}

void ImportSource::check_code(const std::string& name, const std::string& code) {
  if (const std::string_view damage = text::damage_of_code(code); !damage.empty())
    note_cell(name, code,
              std::string{damage} + ". It is imported as written" + repair_advice(options_));
}

// Checks all codes in a value for damage. It runs on the finished value, so it covers every file
// format and also JSON inside cells. `has_dimensions` is true for a ledger entry, in which all
// fields except `data` and `quantity` are codes.
void ImportSource::check_codes(const json::Value& value, bool has_dimensions) {
  if (value.is(json::Type::array))
    for (const json::Value& one : value.items()) check_codes(one, false);
  if (!value.is(json::Type::object)) return;
  for (const auto& [name, field] : value.members()) {
    const bool is_dimension = has_dimensions && name != "data" && name != "quantity";
    if (!field.is(json::Type::string))
      check_codes(field, is_dimension);
    else if (is_dimension || names_code(name))
      check_code(name, field.text());
  }
}

// Warns about the date cells of a workbook row. The spreadsheet may have turned a code into a date,
// or the cell's format may hide a time of day.
void ImportSource::check_dates(const text::TableRow& row) {
  for (const std::size_t at : row.dates) {
    const std::string& title = std::get<text::Table>(reader_).columns()[at];
    const std::string column = text_of(title);
    if (column == options_.time_column || std::ranges::count(unused_columns_, title) != 0) continue;
    note_conversion(
        column, row.fields[at],
        "comes from a date cell. If the spreadsheet has converted a code, enter it as text",
        row.line);
    if (std::ranges::count(row.hidden_times, at) != 0)
      note_cell(
          column, row.fields[at],
          "comes from a date cell. To keep its time of day, choose a format that shows the time",
          row.line);
  }
}

// Warns about a row with extra fields, which an unquoted separator may have caused. Some programs
// end every line with a separator, so only a row with more extra fields than other rows is
// reported.
void ImportSource::check_separators(const text::TableRow& row) {
  if (!row.fault.empty() || row.is_note) return;
  // `row.doubt` is the table parser's warning that a stray quote may enclose other rows.
  if (!row.doubt.empty()) note("quote", row.doubt + repair_advice(options_), row.line);
  // `surplus` is a row's number of extra fields, and `wide` is the line to warn about, or 0. A row
  // gets a warning if it has more extra fields than the narrowest row so far. If a row is narrower
  // than all earlier rows, those rows were too wide, and the first of the narrowest among them gets
  // the warning. For example, let lines 2, 3 and 4 have 1, 0 and 1 extra fields. Reading line 3
  // then gives a warning about line 2, and reading line 4 gives one about line 4.
  std::uint64_t wide = row.surplus > least_surplus_ ? row.line : 0;
  if (least_surplus_line_ == 0 || row.surplus < least_surplus_) {
    wide = std::exchange(least_surplus_line_, row.line);
    least_surplus_ = row.surplus;
  }
  if (wide != 0)
    note("width",
         fmt::format("line {} has more fields than other rows, so a separator without quotes may "
                     "have shifted its values{}",
                     wide, repair_advice(options_)),
         wide);
}

// Warns if the point in a number such as 1.234 may be a thousands separator. In a file separated by
// tabs or "|", the warning is always shown. A comma-separated file usually has decimal points, so
// there it is shown only if the file also has a decimal comma. Semicolon-separated files and
// workbooks are skipped, because typed() rejects ambiguous numbers in them.
void ImportSource::check_thousands(const std::string& column, const std::string& field) {
  const auto& table = std::get<text::Table>(reader_);
  if (!options_.decimal.empty() || table.is_sheet() || table.separator() == ';' ||
      !json::is_number(field) || field.find('.') == std::string::npos ||
      !integration::plain_number(field, {',', '.'}))
    return;
  const std::string what =
      "is read with a decimal point. If the point separates thousands, use --decimal comma" +
      repair_advice(options_);
  note_cell(column, field, what).needs_decimal_comma = table.separator() == ',';
}

// Checks a cell that is imported as text for known kinds of damage and for a leftover apostrophe.
// In a workbook, it also checks for a code that was stored as a number.
void ImportSource::check_text(const std::string& column, const std::string& field) {
  std::string what;
  if (const std::string_view damage = text::damage_of(field); !damage.empty())
    what = std::string{damage} + ". It is imported as written";
  else if (!has_text_cells_ && is_protected_cell(field))
    what =
        "keeps its apostrophe. To remove the first apostrophe of each cell, put one before the "
        "name of the first column";
  if (!what.empty()) note_cell(column, field, what + repair_advice(options_));
  check_long_number(column, field);
  if (displays_.empty()) return;
  if (display_of(column).has_label)
    note_conversion(column, field,
                    "lacks the text that the cell's format adds. Enter codes in full, as text", 0);
  else if (field.find('.') != std::string::npos && is_number_cell(column))
    note_conversion(
        column, field,
        "is a number with a fraction, so it lacks any outer zeros that the sheet shows. "
        "Enter codes as text",
        0);
  if (looks_like_code(field)) code_columns_.insert(column);
}

// Warns about a long number that a spreadsheet may have truncated, by replacing all digits after
// the 15th with zeros. If any number in the column has other digits there, the zeros are real and
// the warning is dropped.
void ImportSource::check_long_number(const std::string& column, const std::string& field) {
  constexpr std::size_t kept_digits = 15, long_digits_min = 18;
  if (field.size() < long_digits_min || field.front() == '0' || !all_digits(field)) return;
  Note& one = note_cell(column, field,
                        "has only zeros after its 15th digit, so a spreadsheet may have cut it. It "
                        "is imported as written" +
                            repair_advice(options_));
  if (field.find_first_not_of('0', kept_digits) != std::string::npos) one.is_refuted = true;
}

// Warns about a row that is imported as a record but looks like a header, a heading, a total or a
// footer.
void ImportSource::check_layout(const json::Value& row, bool is_sum) {
  const json::Object& cells = row.members();
  const std::string key = json::text_of(row, options_.key);
  // `filled` counts the cells that are not empty, and `titles` the cells that repeat a column name.
  std::size_t filled = 0, titles = 0;
  bool names_key = false, has_number = false;
  for (const auto& [column, cell] : cells) {
    const bool is_text = cell.is(json::Type::string);
    filled += is_text && cell.text().empty() ? 0 : 1;
    titles += is_text && !cell.text().empty() && row.find(cell.text()) != nullptr ? 1 : 0;
    names_key = names_key || (is_text && cell.text() == options_.key);
    has_number = has_number || !is_text || json::is_number(cell.text());
  }
  if (names_key && !has_number)
    note(
        "header",
        fmt::format("line {0} contains the name of the key column, but is imported as a record. If "
                    "it is the real header, use --header-line {0}{1}",
                    position_.lines, repair_advice(options_)));
  const std::size_t width =
      std::get<text::Table>(reader_).columns().size() - unused_columns_.size();
  if (is_sum || (filled == 1 && width > 2) || 2 * titles > filled || text::is_totals_label(key))
    note_cell(options_.key, key,
              "is imported as a record, but its row looks like a heading, a total or a footer. If "
              "it is one, delete the record, and check the rows below it");
}

// Converts each cell of a row. kind_of_column() selects the conversion:
//
//   quantity  a decimal number that is stored as text
//   typed     parsed as JSON, because the declaration does not allow text
//   moment    a timestamp, which is converted to UTC
//   choice    a value of an `enum` in the schema that lists both text and other values
//   text      left unchanged and checked for damage
//
// The `data` column of a ledger is parsed as JSON if it starts with a brace. The columns of
// --as-json were parsed earlier, and are converted here only if they are quantities.
Result<void> ImportSource::read_cells(json::Value& row) {
  // A "scaled" cell is displayed as a percentage or in thousands, so it differs from its stored
  // value.
  const bool has_scaled = std::ranges::any_of(displays_, &text::NumberDisplay::is_scaled);
  for (auto& [column, cell] : row.members()) {
    if (!(cell.is(json::Type::string) || cell.is(json::Type::number)) || cell.text().empty())
      continue;
    const ColumnKind kind = kind_of_column(options_, column);
    const bool is_json_column = std::ranges::count(options_.json_columns, column) != 0;
    const bool is_amount =
        is_json_column || kind == ColumnKind::quantity || kind == ColumnKind::typed;
    if (has_scaled && display_of(column).is_scaled && (is_amount || is_number_cell(column)))
      note_cell(column, cell.text(),
                "the sheet shows as a percentage or in thousands. It is imported as stored, and "
                "not as shown");
    if (is_amount) check_thousands(column, cell.text());
    // A quantity that --as-json has parsed as a JSON string stays as it is.
    if (kind == ColumnKind::quantity && !(is_json_column && cell.is(json::Type::string))) {
      // If the conversion fails but the cell is a valid decimal as written, the cell is kept and
      // the error becomes a warning.
      if (auto read = read_quantity(column, cell); !read) {
        if (!Decimal::parse(cell.text())) return read;
        note("quantity " + column,
             "line " + std::to_string(position_.lines) + " is read with a decimal point, but " +
                 read.error().message + repair_advice(options_),
             position_.lines);
      }
    }
    if (kind == ColumnKind::quantity || is_json_column) continue;
    // The remaining kinds follow. The key column is not parsed as JSON or as a timestamp.
    if (kind == ColumnKind::typed && column != options_.key) {
      TRY_ASSIGN(cell, value_of_cell(column, cell.text()));
    } else if (kind == ColumnKind::typed && is_whole_number(cell.text())) {
      // The key column must be a number in the record's value. JSON does not allow leading zeros,
      // so the key "007" becomes the number 7 there.
      const std::string& digits = cell.text();
      cell = json::Value::number(
          digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1)));
    } else if (kind == ColumnKind::moment && column != options_.key) {
      TRY_ASSIGN(cell, moment_of_cell(column, cell));
    } else if (kind == ColumnKind::choice) {
      cell = choice_of_cell(options_, column, cell.text());
    } else if (options_.ledger && column == "data" && cell.text().starts_with('{')) {
      const auto& schema = options_.declaration.schema;
      if (const auto data = json::parse(cell.text()); !data)
        note_cell(column, cell.text(), "is not valid JSON, so it is imported as text");
      // The cell stays text only if the schema rejects the parsed value but accepts the text.
      // check() returns the violation, so a true result means a rejection.
      else if (!schema || !schema->check(*data) || schema->check(cell))
        cell = *data;
    } else {
      check_text(column, cell.text());
    }
  }
  return read_entry_time(row);
}

// Converts `data.time` of a ledger entry to UTC if the schema rejects it as written.
Result<void> ImportSource::read_entry_time(json::Value& row) const {
  json::Value* data = options_.ledger && options_.declaration.schema ? row.find("data") : nullptr;
  json::Value* time =
      data != nullptr && data->is(json::Type::object) ? data->find("time") : nullptr;
  if (time == nullptr || !time->is(json::Type::string)) return {};
  if (const auto violation = options_.declaration.schema->check(*data);
      violation && violation->pointer == "/time") {
    TRY_ASSIGN(*time, moment_of_cell("data", *time));
  }
  return {};
}

// In a file from `export --spreadsheet` (`has_text_cells_`), converts a text cell to the type of
// the field in the stored record. For example, "12" becomes a number again if that field is a
// number. `stored` is that field, or a null pointer if the record lacks it.
//
// The result says whether to keep the field, and not whether it was converted. It is false only for
// an empty cell that stands for an absent field.
bool ImportSource::keep_type(const std::string& column, json::Value& cell,
                             const json::Value* stored) {
  if (!has_text_cells_ || !cell.is(json::Type::string) ||
      (stored != nullptr && stored->is(json::Type::string)) ||
      std::ranges::count(options_.json_columns, column) != 0)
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
  const auto value = cell.text() == json::to_text(*stored) ? Result<json::Value>{*stored}
                                                           : value_of_cell(column, cell.text());
  if (value && value->is(stored->type())) {
    cell = *value;
    kept_types_.insert(column);
  }
  return true;
}

// Gives the fields of a table row the types that they have in the stored record with the same key,
// and restores the key field.
void ImportSource::fit_to_stored(ImportItem& item) {
  const json::Value* stored = item.stored.find("value");
  if (stored == nullptr || !is_table()) return;
  json::Value& value = *item.write.find("put")->find("value");
  const json::Value given = value;
  if (!value.is(json::Type::object)) {
    keep_type("value", value, stored);
  } else if (options_.key != "key" || std::get<text::Table>(reader_).columns().size() != 2 ||
             !std::get<text::Table>(reader_).column("value")) {
    // Each field of the object is adjusted. The condition above excludes a table with only the
    // columns "key" and "value". There, each cell holds a record's whole value, so an object is
    // left unchanged.
    for (auto& [column, cell] : std::exchange(value.members(), {}))
      if (keep_type(column, cell, stored->find(column)))
        value.members().emplace_back(std::move(column), std::move(cell));
    // If the stored value has a field for the key, and it equals the item's key, that field is kept
    // with its stored type.
    if (const json::Value* key = stored->find(options_.key);
        key != nullptr && (*key == text(item.key) || json::to_text(*key) == item.key))
      value.set(options_.key, *key);
  }
  // If the adjusted value violates the schema, the value from the file is used.
  if (options_.declaration.schema && options_.declaration.schema->check(value)) value = given;
}

}  // namespace mainstay::tool
