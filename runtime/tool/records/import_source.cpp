// The part of ImportSource that turns the lines of an open file into items. import_open.cpp opens
// the file, and import_cells.cpp converts the cells of a table.
//
// A "line" is one JSON document or table row, even if it spans several lines of the file. Each line
// is first read as JSON text and added to the hash in the import's position. A resumed import uses
// that hash to detect a changed file. Then fill() builds the write for the line.
//
// A "fault" is an error that rejects one line but does not stop the reading. A "verdict" says
// whether a row is a record, or a total or remark of a printed report. note() collects warnings for
// the user.
#include "runtime/tool/records/import_source.hpp"

#include <algorithm>
#include <filesystem>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/mapping/signs.hpp"
#include "runtime/text/damage.hpp"
#include "runtime/text/header.hpp"
#include "runtime/text/shape.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_wording.hpp"

namespace mainstay::tool {

namespace {

// Limits the memory of the duplicate check, which needs 16 bytes per key.
constexpr std::size_t keys_compared_max = 10'000'000;
constexpr std::uint64_t skipped_lines_named_max = 20;

std::string at_line(std::uint64_t line) {
  return "line " + std::to_string(line) + ": ";
}

// Returns a warning if the row has a date that is written as text in a local format. In a CSV file,
// only indexed columns are checked. Returns "" if there is no such date.
std::string text_date_notice(const text::Table& table, const text::TableRow& row,
                             const ImportOptions& options) {
  const auto date = std::ranges::find_if(row.fields, [&](const std::string& field) {
    const std::string& column =
        table.columns()[static_cast<std::size_t>(&field - row.fields.data())];
    return text::is_local_date(field) && column != options.time_column &&
           (table.is_sheet() || is_indexed_column(options, column));
  });
  if (date == row.fields.end()) return {};
  return at_line(row.line) + "column '" +
         table.columns()[static_cast<std::size_t>(date - row.fields.begin())] + "' has '" + *date +
         "' as text and not as a date, so it is imported as typed. To get dates such as "
         "2024-01-31, " +
         (table.is_sheet()
              ? "convert the column to dates in the spreadsheet"
              : "which its index needs, format the column that way or import the workbook");
}

bool repeats_merged_cell(const text::Table& table, const text::TableRow& row,
                         std::string_view column) {
  if (row.merged.empty()) return false;
  const auto at = table.column(column);
  return at && std::find(row.merged.begin(), row.merged.end(), *at) != row.merged.end();
}

// If the row's key is a label such as "Total", returns the row's fields with the key first.
// Otherwise, returns an empty list.
std::vector<std::string> labelled_fields(const json::Value& row, const std::string& key_name) {
  if (!text::is_totals_label(text_of(row, key_name))) return {};
  std::vector<std::string> fields{text_of(row, key_name)};
  for (const auto& [name, field] : row.members())
    if (name != key_name) fields.push_back(field.text());
  return fields;
}

// If `object` is a line from `mainstay export`, returns the value or ledger entry nested in it.
// Returns null for any other object, in which a field named "value" is an ordinary field.
// Such a line is recognized by its number of members and by their names:
//
//   record, short form   key, value
//   record, long form    key, value, revision, version
//   ledger, short form   id, entry
//   ledger, long form    id, entry, revision, time
//
// `key` is the name of the import's key field. The caller has checked that `object` has this field.
const json::Value* exported_value(const json::Value& object, const std::string& key, bool ledger) {
  const std::string inner = ledger ? "entry" : "value";
  if (key != (ledger ? "id" : "key")) return nullptr;
  const std::string third = ledger ? "time" : "version";
  const bool short_form = object.members().size() == 2;
  // The output of `get --json` also has the author.
  const std::size_t members = json::find(object, "/author/kind") == nullptr ? 4 : 5;
  const bool long_form = object.members().size() == members && object.find("revision") != nullptr &&
                         object.find(third) != nullptr;
  return short_form || long_form ? object.find(inner) : nullptr;
}

}  // namespace

std::string entry_time_column(const json::Value& collection) {
  const json::Value* ledger = json::find(collection, "/declaration/ledger");
  if (ledger == nullptr) return {};
  for (const json::Value& dimension : items_at(*ledger, "dimensions"))
    if (dimension.text() == "time") return "@time";
  return "time";
}

const json::Value& ImportItem::value() const {
  return *write.find("put")->find("value");
}

std::uint64_t ImportSource::bytes() const {
  if (workbook_bytes_) return *workbook_bytes_;
  return std::visit([](const auto& reader) { return reader.source().bytes(); }, reader_);
}

Result<void> ImportSource::skip_to(const ImportPosition& from,
                                   const std::function<Result<void>(ImportItem&)>& visit) {
  while (position_.items < from.items) {
    TRY_ASSIGN(auto item, next());
    if (!item) break;
    if (visit && item->fault.empty() && !item->is_skipped) TRY(visit(*item));
  }
  if (position_.items != from.items || (position_.last != from.last && released_last_ != from.last))
    return fail(Errc::conflict, options_.file +
                                    " has changed in the part that was already imported. Use "
                                    "--restart to import it from the beginning");
  return {};
}

std::string ImportSource::text_of(std::string cell) const {
  return has_text_cells_ ? text::of_text_cell(std::move(cell)) : cell;
}

// Parses a field as JSON, or as a number with a decimal comma or with thousands separators.
// --decimal says which character is the decimal mark. Without it, the field is read in both ways.
// For example, "1,5" is valid only with a decimal comma and gives 1.5. "1,234" is valid in both
// ways with different results, so it is an error.
Result<json::Value> ImportSource::typed(const std::string& column, const std::string& field) const {
  const auto wrong = [&](const std::string& why) {
    return fail(Errc::invalid_argument,
                "column '" + column + "' has '" + field + "', which " + why);
  };
  const std::string small = lower(field);  // Spreadsheets write TRUE, or WAHR in German.
  if (small == "wahr" || small == "falsch") return json::Value::boolean(small == "wahr");
  auto value = json::parse(small == "true" || small == "false" || small == "null" ? small : field);
  if (value && !value->is(json::Type::number)) return value;
  // A space of any kind or an apostrophe in a number can only be a thousands separator.
  const std::string signs = integration::plain_signs(field);
  const std::size_t group = signs.find_first_of(" '");
  const bool has_group = group != std::string::npos;
  // The two readings: with a decimal point, and with a decimal comma. Either one may fail.
  const auto with_point = integration::plain_number(field, {'.', has_group ? signs[group] : ','});
  const auto with_comma = integration::plain_number(field, {',', has_group ? signs[group] : '.'});
  // A number such as 1.5e+06 is accepted, because programs write measured values in this form. The
  // form 1.5E+06, with a capital E, is not accepted here, because spreadsheets write it when they
  // drop digits.
  if (value && !with_point && !text::is_cut_number(field) && options_.decimal != "comma")
    return value;
  if (!options_.decimal.empty()) {
    const auto& number = options_.decimal == "comma" ? with_comma : with_point;
    if (!number) return wrong("is not a number with a decimal " + options_.decimal);
    return json::Value::number(*number);
  }
  // In locales with a decimal comma, spreadsheets separate fields with semicolons. In such a file,
  // 1.234 is ambiguous. The same holds for a text cell of a workbook, which does not show its
  // author's convention. A number such as 1,234 is ambiguous in every file.
  const auto& table = std::get<text::Table>(reader_);
  const bool foreign = table.separator() == ';' || table.is_sheet() || !value;
  if (foreign && with_point && with_comma && *with_point != *with_comma)
    return wrong("may be " + *with_point + " or " + *with_comma +
                 ". Use --decimal point or --decimal comma");
  if (value && !with_point) return wrong(with_point.error().message);
  if (value) return value;
  // The field is not JSON. It is accepted only as a number with a comma or a thousands separator.
  const bool has_mark = has_group || field.find(',') != std::string::npos;
  if (!has_mark || (!with_point && !with_comma))
    return wrong(std::string{"is not a valid number or JSON value. Correct the value"} +
                 (std::ranges::count(options_.json_columns, column) != 0
                      ? ", or remove the column from --as-json"
                      : ""));
  has_decimal_comma_ = has_decimal_comma_ || !with_point;
  return json::Value::number(with_point ? *with_point : *with_comma);
}

// Converts a table row to a JSON object, and parses the cells of the --as-json columns. Fails for a
// totals row, and for a key that a spreadsheet has shortened.
Result<json::Value> ImportSource::object_of(text::TableRow row) const {
  const std::string location = at_line(row.line);
  const auto& table = std::get<text::Table>(reader_);
  TRY_ASSIGN(json::Value object, table.object_of(std::move(row)));
  for (auto& [name, field] : object.members()) {
    name = text_of(std::move(name));
    field = text(text_of(field.text()));
  }
  const std::string key = json::text_of(object, options_.key);
  if (text::is_cut_number(key))
    return fail(Errc::invalid_argument, location + "the key '" + key +
                                            "' is a number that a spreadsheet has shortened. "
                                            "Format the column as text and save the file again");
  if (!options_.keep_totals && text::is_totals_row(labelled_fields(object, options_.key), 0))
    return fail(Errc::invalid_argument, location + "this row contains totals and is not a record");
  for (const std::string& column : options_.json_columns) {
    json::Value* field = object.find(column);
    // If --as-json names a column twice, the first pass has already converted or removed its cell.
    if (field == nullptr || !field->is(json::Type::string)) continue;
    if (field->text().empty()) {
      object.erase(column);  // An empty cell means that the field is absent.
      continue;
    }
    auto value = value_of_cell(column, field->text());
    if (!value) return fail(value.error().code, location + value.error().message);
    *field = std::move(*value);
  }
  return object;
}

// Decides whether the row is a record, or a total or note that is skipped.
void ImportSource::judge(const text::TableRow& row, Line& line) {
  const std::vector<std::string>& columns = std::get<text::Table>(reader_).columns();
  line.verdict = report_ ? report_->judge(row) : text::RowVerdict{row.is_note};
  line.ignored_fault = row.ignored_fault;
  line.has_cell_fault = !row.fault.empty() && workbook_bytes_ != nullptr;
  for (const std::size_t column : row.ignored) line.ignored_columns.push_back(columns[column]);
  if (!ignored_notice_.empty() || !options_.table.expected.empty()) return;
  if (!row.ignored_fault.empty())
    ignored_notice_ = row.ignored_fault;
  else if (!row.ignored.empty())
    ignored_notice_ =
        "'" + columns[row.ignored.front()] + "'. If this is the name of a column, use --columns";
}

std::vector<std::string> ImportSource::notices() {
  std::vector<std::string> all;
  for (const auto& [topic, one] : notes_) {
    if (one.is_refuted || (one.needs_decimal_comma && !has_decimal_comma_) ||
        (!one.needs_codes_in.empty() && !code_columns_.contains(one.needs_codes_in)))
      continue;
    all.push_back(one.text);
    if (one.repeats != 0)
      all.back()
          .append(". This also applies to ")
          .append(count_text(one.repeats, "later line"))
          .append(", starting with ")
          .append(one.lines);
  }
  if (!kept_types_.empty())
    all.push_back(
        "the file was exported with --spreadsheet, so these columns keep their stored types: " +
        text::quoted_names({kept_types_.begin(), kept_types_.end()}) +
        ". In new records and fields, they are text unless you name them in --as-json");
  if (!ignored_notice_.empty())
    all.push_back("notes beside the table were ignored, starting with " + ignored_notice_);
  if (skipped_ != 0)
    all.push_back("skipped " + count_text(skipped_, "line") +
                  " with totals, signatures or notes: " + skipped_lines_ +
                  (skipped_ > skipped_lines_named_max ? " and more" : "") +
                  ". If these are records, use --keep-totals");
  std::sort(keys_.begin(), keys_.end());
  std::uint64_t repeated = 0, first = UINT64_MAX;
  for (std::size_t i = 1; i < keys_.size(); ++i) {
    if (keys_[i].first != keys_[i - 1].first) continue;
    ++repeated;
    first = std::min(first, keys_[i].second);
  }
  if (repeated != 0)
    all.push_back("the file has duplicate keys on " + count_text(repeated, "line") +
                  ", starting at line " + std::to_string(first) +
                  ". For each duplicate key, only the " +
                  (options_.ledger ? "first line is posted" : "last line was kept") +
                  ". Check that --key names the right column");
  if (keys_.size() == keys_compared_max)
    all.push_back("only the first " + std::to_string(keys_compared_max) +
                  " keys were checked for duplicates");
  return all;
}

// Reads the next document or table row as JSON text, which is the input of the position's hash.
Result<std::optional<ImportSource::Line>> ImportSource::read_line() {
  if (ahead_) return std::exchange(ahead_, std::nullopt);
  Line line;
  if (auto* documents = std::get_if<text::Documents>(&reader_)) {
    TRY_ASSIGN(auto document, documents->next());
    if (!document) return std::optional<Line>{};
    line = {document->line, std::move(document->text), std::move(document->fault)};
  } else {
    auto& table = std::get<text::Table>(reader_);
    TRY_ASSIGN(auto row, table.next());
    if (!row) return std::optional<Line>{};
    if (row->fields.size() == table.columns().size() && !notes_.contains("date"))
      if (std::string notice = text_date_notice(table, *row, options_); !notice.empty())
        note("date", std::move(notice));
    if (options_.ledger && table.column(options_.time_column))
      note("time", "the column '" + options_.time_column +
                       "' is not imported, because an entry gets the time at which it is posted. "
                       "To date an entry, put the time into its `data`");
    check_dates(*row);
    check_separators(*row);
    displays_ = row->displays;
    line.number = row->line;
    is_number_ = row->is_number;
    // A merged cell repeats its number in each of its rows, which would duplicate an amount. If the
    // key cell is merged too, the rows are one record, so nothing is duplicated.
    if (!repeats_merged_cell(table, *row, options_.key)) {
      line.repeats_quantity = options_.ledger && repeats_merged_cell(table, *row, "quantity");
      for (const std::size_t at : row->merged)
        if (!options_.ledger && at < row->fields.size() &&
            (json::is_number(row->fields[at]) ||
             kind_of_column(options_, table.columns()[at]) == ColumnKind::quantity))
          note("merged " + table.columns()[at],
               at_line(row->line) + "column '" + table.columns()[at] +
                   "' is merged with the row above, so each row gets the whole number. If it is an "
                   "amount, unmerge the cell",
               row->line);
    }
    judge(*row, line);
    if (row->is_hidden && !line.verdict.is_skipped)
      note("hidden", at_line(row->line) + "the row is hidden or filtered out, but it is imported",
           row->line);
    const auto object = object_of(std::move(*row));
    (object ? line.text : line.fault) = object ? json::to_text(*object) : object.error().message;
  }
  return std::optional<Line>{std::move(line)};
}

Result<std::optional<ImportSource::Line>> ImportSource::next_line() {
  TRY_ASSIGN(auto line, read_line());
  if (!line) return line;
  ++position_.items;
  position_.lines = line->number;
  position_.bytes = bytes();
  const std::string content = line->text + in_released_wording(line->fault);
  position_.last = hex_of(xxh3_128(position_.last + content));
  released_last_ = hex_of(
      xxh3_128(released_last_ + (line->ignored_fault.empty() ? content : line->ignored_fault)));
  return line;
}

Result<bool> ImportSource::has_more() {
  TRY_ASSIGN(ahead_, read_line());
  return ahead_.has_value();
}

// Sets the item's key, write and idempotency key from the line. An error rejects only this line.
Result<void> ImportSource::fill(ImportItem& item, const Line& line) {
  const std::string& found = line.text;
  auto object = json::parse(found);
  if (!object) return fail(Errc::invalid_argument, object.error().message);
  const std::string& key_name = options_.key;
  json::Value* key = object->is(json::Type::object) ? object->find(key_name) : nullptr;
  // Trims the tab that some exports add to keep a long number as text. No key may contain a tab.
  if (key != nullptr && is_table() && key->is(json::Type::string) &&
      key->text().find('\t') != std::string::npos)
    *key = text(std::string{trimmed(key->text(), " \t")});
  if (key != nullptr && (key->is(json::Type::string) || key->is(json::Type::number)))
    item.key = key->text();
  if (item.key.empty() && line.verdict.doubt.empty())
    return fail(Errc::invalid_argument, "the key field '" + key_name + "' is missing or empty");
  // Release 0.5 imported a row that consists of totals as a record. The row is rejected only here,
  // after its line was added to the position's hash, so that the positions which that release saved
  // stay valid.
  if (!options_.keep_totals && is_table() &&
      text::is_full_totals_row(labelled_fields(*object, key_name)))
    return fail(Errc::invalid_argument,
                "this row contains totals and is not a record. To import it, use --keep-totals");
  if (!line.verdict.doubt.empty())
    return fail(Errc::invalid_argument,
                "this row " + line.verdict.doubt + ". To import it, use --keep-totals");
  if (line.repeats_quantity)
    return fail(Errc::invalid_argument,
                "the quantity is merged with the row above, so it would be posted twice. The first "
                "of the merged rows posts the whole quantity. Delete this row, or unmerge the cell "
                "and give this row its own quantity");
  // The omitted columns are part of the idempotency key, because they change the write.
  std::string left_out;
  for (const auto* columns : {&std::as_const(unused_columns_), &line.ignored_columns})
    for (const std::string& column : *columns) {
      object->erase(text_of(column));
      left_out += column;
    }
  if (is_table() && !options_.keep_totals) check_layout(*object, line.verdict.is_sum);
  if (is_table()) TRY(read_cells(*object));
  json::Value content;
  if (const json::Value* value = exported_value(*object, key_name, options_.ledger)) {
    content = *value;
    if (const json::Value* revision = object->find("revision");
        options_.ledger && revision != nullptr) {
      item.revision = revision->is(json::Type::object) ? number_at(*revision, "number")
                                                       : number_at(*object, "revision");
      if (json::find(content, "/data/time") == nullptr)
        note("time",
             "the posting times are not imported, so new entries without `data.time` count from "
             "now in past stock. The first is on line " +
                 std::to_string(item.line) + ". To keep the times, restore a backup instead");
    }
  } else {
    content = content_of_row(std::move(*object), options_, is_table());
  }
  check_code(key_name, item.key);
  check_codes(content, options_.ledger);
  add_missing_data(content, options_.declaration);
  if (json::to_text(content).size() > limits::record_value_bytes_max)
    return fail(Errc::too_large, "the record's value exceeds the size limit of 1 MiB");
  json::Value target = json::Value::object({{"collection", text(options_.collection)}});
  target.set(options_.ledger ? "id" : "key", text(item.key));
  target.set(options_.ledger ? "entry" : "value", std::move(content));
  item.write = json::Value::object({{options_.ledger ? "post" : "put", std::move(target)}});
  const std::string name = std::filesystem::path{options_.file}.filename().string();
  item.operation =
      "import-" + hex_of(xxh3_128(options_.collection + '\n' + name + '\n' +
                                  std::to_string(item.line) + '\n' + found + left_out));
  return {};
}

Result<std::optional<ImportItem>> ImportSource::next() {
  TRY_ASSIGN(auto line, next_line());
  if (!line) return std::optional<ImportItem>{};
  ImportItem item;
  item.line = line->number;
  item.is_skipped = line->verdict.is_skipped;
  if (item.is_skipped) {
    if (++skipped_ <= skipped_lines_named_max)
      skipped_lines_.append(skipped_ == 1 ? "" : ", ").append(std::to_string(item.line));
  } else if (!line->fault.empty()) {
    item.fault = line->fault;
    if (line->has_cell_fault)
      item.fault += ". If you do not need this column, list the others with --columns";
  } else if (const auto filled = fill(item, *line); !filled) {
    item.fault = at_line(item.line) + filled.error().message;
  } else if (keys_.size() < keys_compared_max) {
    keys_.emplace_back(xxh3_128(item.key)[0], item.line);
  }
  return std::optional<ImportItem>{std::move(item)};
}

}  // namespace mainstay::tool
