// Reads the file of `mainstay import` and yields its records or ledger entries one by one. Each
// item has an idempotency key, so that it is written only once.
#pragma once

#include <deque>
#include <istream>
#include <optional>
#include <variant>

#include "runtime/integration/mapping/column_table.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/integration/text/documents.hpp"
#include "runtime/integration/workbook/table_reader.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/tool/records/import_findings.hpp"
#include "runtime/tool/records/import_position.hpp"
#include "runtime/tool/records/import_spool.hpp"

namespace mainstay::tool {

struct ImportOptions {
  std::string collection;
  std::string file;  // The name "-" means standard input.
  // "ndjson", "csv" or "xlsx". If empty, the format is detected from the file's name or first
  // bytes.
  std::string format;
  std::string key = "key";  // The name of the key field, or several names with commas between.
  std::string encoding;     // If empty, a byte-order mark decides, and the default is UTF-8.
  bool ledger = false;
  // Options for CSV files and other tables.
  text::TableForm table;
  // The columns whose cells are parsed as JSON, such as numbers, true or null.
  std::vector<std::string> json_columns;
  std::string decimal;         // "point" or "comma". If empty, a cell such as 1.200 is refused.
  bool keep_totals = false;    // Import a row such as "Total,6" as a record.
  bool trusts_quotes = false;  // Accept a quoted field that looks like several rows.
  // The content of the file of --column-table. If it is null, the headers name the fields.
  json::Value column_table = {};
  // Options for Excel workbooks.
  // The sheet's name or position. If empty, the only sheet with the key column is used.
  std::string sheet;
  std::uint64_t unpacked_bytes_max = std::uint64_t{1} << 30;
  // The posting-time column of an exported ledger. It is no field of the entry.
  std::string time_column = {};
  record::Declaration declaration = {};  // The declaration of the target collection.
  // Options for writing.
  std::uint64_t batch = 250;
  bool keep_going = false;     // Skip the rejected lines instead of stopping.
  bool merge = false;          // Keep the stored fields that the file does not have.
  bool dates_entries = false;  // True for a ledger whose schema has a time in `data.time`.
};

// Returns the name of the CSV column for the time at which a ledger entry was posted. It is "time",
// or "@time" if the ledger has a dimension named "time". Returns "" if the collection is not a
// ledger. `collection` is the API's description of the collection.
std::string entry_time_column(const json::Value& collection);

// If --no-quotes may solve this error of a text reader, appends that advice.
std::string with_reading_option(std::string message);
// Returns true for standard input or a pipe, which can be read only once and may never end.
bool is_import_stream(const std::string& file);

// One record or ledger entry from the file.
struct ImportItem {
  std::uint64_t line = 0;  // The item's first line in the file, counted from 1.
  std::string key = {};
  json::Value value = {};  // The record's value, or the ledger entry.
  // The idempotency key. The same line of the same file gets the same key on every machine.
  std::string operation;
  std::string fault = {};  // Why the item cannot be written, including its line number.
  // True for a subtotal, a signature line, a note, or an entry with the quantity 0.
  bool is_skipped = false;
  bool is_zero = false;            // True for an entry with the quantity 0.
  bool has_composite_key = false;  // True if the key joins several fields.
  // For an exported ledger entry, its revision in the original cluster.
  std::uint64_t revision = 0;
  std::string posted = {};  // The time at which a ledger entry was posted, if the file has it.

  // ImportSource::next() does not set the remaining fields.
  std::optional<json::Value> stored = {};  // The key's value before this line is written.
  std::uint64_t stored_revision = 0;       // The revision of that value, or of its deletion.
  std::string text = {};                   // `value` as JSON text, in its stored form.
  std::uint64_t content = 0;               // The hash of the line's own value, before a merge.
  std::string patch = {};                  // With --merge, it turns `stored` into `value`.
  bool is_unchanged = false;               // True if writing the item would change nothing.
};

class ImportSource {
 public:
  // Opens the file. Standard input is read from `in`, which must outlive the source. Fails with
  // `not_found` or `io_error`, or with `invalid_argument` if the format is ambiguous, there is no
  // key column, or the column table is invalid or incomplete.
  static Result<ImportSource> open(ImportOptions options, std::istream& in);

  // Returns the next item, or nullopt at the end. Fails only if the rest of the file cannot be
  // read.
  Result<std::optional<ImportItem>> next();
  // The position after the last item that next() returned.
  const ImportPosition& position() const { return position_; }
  // Returns warnings for the user about the lines read so far.
  std::vector<std::string> notices() const;
  std::uint64_t zeros() const { return zeros_; }  // The entries with the quantity 0.
  bool is_table() const { return std::holds_alternative<workbook::TableReader>(reader_); }
  // True if the rows with one key form a document. The whole file is then read for the first item.
  bool has_groups() const { return plan_.has_lines; }
  // Lists the file's columns and the required fields that none of them fills. Without a column
  // table, it is empty unless there are such fields.
  const std::string& column_help() const { return column_help_; }
  // Restores information that a table cannot carry, using `item.stored`. It restores the key field,
  // and also the field types if the file comes from `export --spreadsheet`. `item` must be the item
  // that was read last.
  void fit_to_stored(ImportItem& item);
  // Fails if a cell without a declared type would replace a stored value of another type with text.
  Result<void> check_stored_types(const ImportItem& item) const;

 private:
  struct Column {
    std::string title;  // The name in the file, without a protective apostrophe.
    std::string field;  // The name in the record, which the declaration may spell differently.
    std::string name;   // The name in a converted row: `field`, or that in the column table.
    integration::CellType type = integration::CellType::any;
    json::Array choices = {};  // The values of the field's `enum`, if some of them are not text.
    bool is_quantity = false;
    bool is_json = false;  // True for a column of --as-json.
    bool is_key = false, is_dimension = false, is_used = true;
    bool is_posting_time = false;  // True if its cells become ImportItem::posted.
  };
  // The compiled column table. Without one, `mapping` is null.
  struct Plan {
    integration::ColumnTable table;
    std::shared_ptr<const integration::Mapping> mapping;
    std::vector<std::string> key, missing;
    bool has_lines;
  };
  using Reader = std::variant<text::Documents, workbook::TableReader>;

  ImportSource(ImportOptions options, Reader reader)
      : options_{std::move(options)}, reader_{std::move(reader)} {}

  // These functions are in import_open.cpp.
  static Result<ImportSource> open_table(ImportOptions options, const workbook::TableFile& file);
  const text::Table& table() const { return std::get<workbook::TableReader>(reader_).table(); }
  void describe_columns(const text::TableForm& form, const std::vector<std::string>& keys);

  // These functions are in import_mapping.cpp.
  static Result<Plan> plan_of(const ImportOptions& options);
  void describe_mapped_columns(std::string help);
  Result<void> take_mapped(ImportItem& item, const json::Value& document);
  Result<void> gather_groups();
  Result<std::optional<ImportItem>> next_group();

  // These functions are in import_source.cpp.
  Result<std::optional<ImportItem>> next_document();
  Result<std::optional<ImportItem>> next_row();
  // Advances the position over a line with this content, and returns the start of its item.
  ImportItem begin_item(std::uint64_t line, const std::string& content);
  Result<void> take_row(ImportItem& item, json::Value object);
  Result<void> take_object(ImportItem& item, json::Value object);
  Result<void> finish_item(ImportItem& item);
  void take_key(ImportItem& item, json::Value& object);
  void check_code(const std::string& name, const json::Value& code);
  void note_cell(const std::string& column, const std::string& cell, const std::string& what);

  // These functions are in import_cells.cpp. `at` is the index of a column.
  bool is_sheet() const { return !row_.displays.empty(); }
  std::string cell_text(std::size_t at) const;
  Result<json::Value> object_of_row();
  Result<json::Value> converted(json::Value object);
  Result<json::Value> converted_cell(std::size_t at, json::Value cell);
  Result<json::Value> read_cell(std::size_t at, const json::Value& cell,
                                integration::CellType type) const;
  Result<void> check_code_cell(std::size_t at, const std::string& cell) const;
  void check_sheet_cell(std::size_t at, const std::string& cell);
  bool keep_type(const std::string& field, json::Value& cell, const json::Value* stored);

  ImportOptions options_;
  Reader reader_;
  std::vector<Column> columns_;
  std::vector<std::string> key_fields_;  // The fields that make up the key, in their order.
  // True if text cells have the protective apostrophes of `export --spreadsheet`.
  bool has_text_cells_ = false;
  workbook::ReadRow row_;  // The row that was read last.
  ImportPosition position_;
  integration::CellReader cells_;
  Plan plan_{};
  std::string column_help_;
  ImportFindings notes_;  // The warnings.
  std::uint64_t zeros_ = 0;
  // With groups, `rows_` holds the converted rows. `grouped_` has the offset of each unread row,
  // after that of its group's first row.
  std::unique_ptr<ImportSpool> rows_;
  std::deque<std::pair<std::uint64_t, std::uint64_t>> grouped_;
};

}  // namespace mainstay::tool
