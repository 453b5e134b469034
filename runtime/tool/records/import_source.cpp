// The part of ImportSource that turns the lines of an open file into items. import_open.cpp opens
// the file, import_cells.cpp converts the cells of a table, and import_mapping.cpp applies a column
// table.
//
// A "line" is one JSON document or table row, even if it spans several lines of the file. Each line
// is first read as a JSON object, whose text is added to the hash in the import's position. A
// resumed import uses that hash to detect a changed file. A "fault" is an error that rejects one
// line but does not stop the reading.
#include "runtime/tool/records/import_source.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_envelope.hpp"
#include "runtime/integration/text/damage.hpp"
#include "runtime/record/key_part.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/import_schema.hpp"

namespace mainstay::tool {

namespace {

std::string at_line(std::uint64_t line) {
  return "line " + std::to_string(line) + ": ";
}

// Returns a string or the digits of a number, and "" for any other value or a null pointer.
std::string scalar_text(const json::Value* value) {
  const bool has_text =
      value != nullptr && (value->is(json::Type::string) || value->is(json::Type::number));
  return has_text ? value->text() : "";
}

bool has_zero_quantity(const json::Value& entry) {
  const auto quantity = Decimal::parse(scalar_text(entry.find("quantity")));
  return quantity && quantity->is_zero();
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
// `key` is the name of the import's key field.
const json::Value* exported_value(const json::Value& object, const std::string& key, bool ledger) {
  const std::string inner = ledger ? "entry" : "value";
  if (key != (ledger ? "id" : "key") || object.find(key) == nullptr) return nullptr;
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

// Adds a warning about a cell of the current line. `what` describes the problem.
void ImportSource::note_cell(const std::string& column, const std::string& cell,
                             const std::string& what) {
  notes_.add(column + what,
             fmt::format("line {}: column '{}' has '{}', which {}", position_.lines, column,
                         on_one_line(cell), what),
             position_.lines);
}

std::vector<std::string> ImportSource::notices() const {
  std::vector<std::string> all;
  all.reserve(notes_.groups.size());
  for (const auto& group : notes_.groups) all.push_back(group.summary());
  return all;
}

// Warns if a key or a dimension is damaged, because it then names another record or balance.
void ImportSource::check_code(const std::string& name, const json::Value& code) {
  if (!code.is(json::Type::string)) return;
  if (const std::string_view damage = text::damage_of_code(code.text()); !damage.empty())
    note_cell(name, code.text(), std::string{damage} + ". It is imported as written");
}

ImportItem ImportSource::begin_item(std::uint64_t line, const std::string& content) {
  ++position_.items;
  position_.lines = line;
  position_.last = hex_of(xxh3_128(position_.last + content));
  const std::string name = std::filesystem::path{options_.file}.filename().string();
  const std::string identity =
      fmt::format("{}\n{}\n{}\n{}", options_.collection, name, line, content);
  return {.line = line, .operation = "import-" + hex_of(xxh3_128(identity))};
}

// Sets the item's key, which stays empty if all its fields are empty.
void ImportSource::take_key(ImportItem& item, json::Value& object) {
  // A JSON object may have one field whose name contains the commas of --key.
  const bool is_single = !is_table() && object.find(options_.key) != nullptr;
  const std::vector<std::string> names = is_single ? std::vector{options_.key} : key_fields_;
  item.has_composite_key = names.size() > 1;
  bool is_empty = true;
  for (const std::string& name : names) {
    json::Value* field = object.find(name);
    // Trims the tab that some exports add to keep a long number as text. No key may contain a tab.
    if (is_table() && scalar_text(field).find('\t') != std::string::npos)
      *field = text(trimmed(field->text(), " \t"));
    const std::string part = scalar_text(field);
    is_empty = is_empty && part.empty();
    if (&name != &names.front()) item.key += '/';
    item.key += names.size() == 1 ? part : record::escape_key_part(part);
    // take_object() checks the dimensions.
    if (field != nullptr && !is_dimension_column(options_, name)) check_code(name, *field);
  }
  if (is_empty) item.key.clear();
}

// Sets the item's value from the line's object. take_key() must have been called.
Result<void> ImportSource::take_object(ImportItem& item, json::Value object) {
  if (const json::Value* value = exported_value(object, options_.key, options_.ledger)) {
    item.value = *value;
    if (const json::Value* revision = object.find("revision");
        options_.ledger && revision != nullptr) {
      item.revision = revision->is(json::Type::object) ? number_at(*revision, "number")
                                                       : number_at(object, "revision");
      item.posted = text_of(object, "time");
      if (!options_.dates_entries)
        notes_.add("time",
                   at_line(item.line) +
                       "the posting times are not imported, because an entry gets the time at "
                       "which it is posted. To keep the times, restore a backup instead",
                   item.line);
    }
  } else if (object.is(json::Type::object)) {
    item.value = options_.ledger
                     ? entry_of_row(std::move(object), options_, key_fields_, is_table())
                     : record_of_row(std::move(object), options_, is_table());
  }
  return finish_item(item);
}

// Checks the item's key and value, and skips an entry with the quantity 0.
Result<void> ImportSource::finish_item(ImportItem& item) {
  const bool is_entry = options_.ledger && item.value.is(json::Type::object);
  if (is_entry) complete_entry(item.value, options_.declaration);
  if (is_entry && has_zero_quantity(item.value)) {
    item.is_skipped = item.is_zero = true;
    ++zeros_;
    notes_.add("zero", at_line(item.line) + "skipped, because the quantity is 0", item.line);
    return {};
  }
  if (item.key.empty())
    return fail(Errc::invalid_argument, "the key field '" + options_.key + "' is missing or empty");
  if (!is_entry) return {};
  for (const auto& [name, field] : item.value.members()) {
    if (is_dimension_column(options_, name)) check_code(name, field);
    if ((name == "from" || name == "to") && field.is(json::Type::object))
      for (const auto& [dimension, code] : field.members())
        check_code(fmt::format("{}.{}", name, dimension), code);
  }
  return {};
}

Result<void> ImportSource::take_row(ImportItem& item, json::Value object) {
  if (!row_.report_doubt.empty())
    return fail(Errc::invalid_argument,
                "this row " + row_.report_doubt + ". To import it, use --keep-totals");
  if (row_.is_hidden)
    notes_.add("hidden",
               at_line(item.line) + "the row is hidden or filtered out, but it is imported",
               item.line);
  for (std::size_t at = 0; at < std::min(columns_.size(), row_.fields.size()); ++at)
    if (columns_[at].is_posting_time) item.posted = cell_text(at);
  take_key(item, object);
  TRY_ASSIGN(object, converted(std::move(object)));
  if (!plan_.mapping) return take_object(item, std::move(object));
  if (!has_groups()) return take_mapped(item, object);
  item.value = std::move(object);  // next_group() maps it together with the other rows.
  return {};
}

Result<std::optional<ImportItem>> ImportSource::next() {
  if (!is_table()) return next_document();
  return has_groups() ? next_group() : next_row();
}

Result<std::optional<ImportItem>> ImportSource::next_row() {
  TRY_ASSIGN(auto row, std::get<workbook::TableReader>(reader_).next());
  if (!row) return std::optional<ImportItem>{};
  row_ = *std::move(row);
  const bool has_note = !row_.ignored.empty() || !row_.ignored_fault.empty();
  if (has_note && row_.fault.empty() && !row_.is_note && options_.table.expected.empty())
    notes_.add("beside",
               at_line(row_.line) +
                   "a note beside the table is ignored. If it is data, name its column and list it "
                   "in --columns",
               row_.line);
  auto object = object_of_row();
  ImportItem item = begin_item(row_.line, object ? json::to_text(*object) : "");
  item.is_skipped = row_.is_note;
  if (item.is_skipped)
    notes_.add(
        "skipped",
        at_line(item.line) +
            "skipped as a total, a signature or a note. If it is a record, use --keep-totals",
        item.line);
  else if (!row_.fault.empty() && is_sheet() && !plan_.mapping)
    item.fault = row_.fault + ". If you do not need this column, list the others with --columns";
  else if (!row_.fault.empty())
    item.fault = with_reading_option(row_.fault);
  else if (!row_.misfit.empty())
    item.fault = row_.misfit;
  else if (!object)
    item.fault = at_line(item.line) + object.error().message;
  else if (const auto taken = take_row(item, *std::move(object)); !taken)
    item.fault = at_line(item.line) + taken.error().message;
  return std::optional<ImportItem>{std::move(item)};
}

Result<std::optional<ImportItem>> ImportSource::next_document() {
  TRY_ASSIGN(const auto document, std::get<text::Documents>(reader_).next());
  if (!document) return std::optional<ImportItem>{};
  ImportItem item = begin_item(document->line, document->text);
  auto object = json::parse_envelope(document->text);
  if (object) take_key(item, *object);
  if (!document->fault.empty())
    item.fault = document->fault;
  else if (!object)
    item.fault = at_line(item.line) + object.error().message;
  else if (const auto taken = take_object(item, *std::move(object)); !taken)
    item.fault = at_line(item.line) + taken.error().message;
  return std::optional<ImportItem>{std::move(item)};
}

}  // namespace mainstay::tool
