// Reads the file of `mainstay import` and yields its records or ledger entries one by one. Each
// item has an idempotency key, so that it is written only once.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <istream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/text/documents.hpp"
#include "runtime/text/report_rows.hpp"
#include "runtime/text/table.hpp"
#include "runtime/tool/records/import_position.hpp"

namespace mainstay::tool {

struct ImportOptions {
  std::string collection;
  std::string file;  // The name "-" means standard input.
  // "ndjson", "csv" or "xlsx". If empty, the format is detected from the file's name or first
  // bytes.
  std::string format;
  std::string key = "key";
  std::string encoding;  // If empty, a byte-order mark decides, and the default is UTF-8.
  bool ledger = false;
  // Options for CSV files and other tables.
  text::TableForm table;
  // The columns whose cells are parsed as JSON, such as numbers, true or null.
  std::vector<std::string> json_columns;
  std::string decimal;  // The decimal mark, "point" or "comma". If empty, the default is the point.
  bool keep_totals = false;  // Import a row such as "Total,6" as a record.
  // Options for Excel workbooks.
  // The sheet's name or position. If empty, the only sheet with the key column is used.
  std::string sheet;
  std::uint64_t unpacked_bytes_max = std::uint64_t{1} << 30;
  // The posting-time column of an exported ledger. It is not imported.
  std::string time_column = {};
  record::Declaration declaration = {};  // The declaration of the target collection.
};

// Returns the name of the CSV column for the time at which a ledger entry was posted. It is "time",
// or "@time" if the ledger has a dimension named "time". Returns "" if the collection is not a
// ledger. `collection` is the API's description of the collection.
std::string entry_time_column(const json::Value& collection);

// One record or ledger entry from the file.
struct ImportItem {
  std::uint64_t line = 0;  // The item's first line in the file, counted from 1.
  std::string key;
  json::Value write;  // The operation for POST /v1/batch, either {"put":{…}} or {"post":{…}}.
  // The idempotency key. The same line of the same file gets the same key on every machine.
  std::string operation;
  // Why the item cannot be written, including its line number. If this is set, there is no `write`.
  std::string fault;
  // True for a subtotal, a signature line or a note, which is not imported.
  bool is_skipped = false;
  // For an exported ledger entry, its revision in the original cluster.
  std::uint64_t revision = 0;
  // The record that was stored under this key before the import, as the API lists it, or null.
  json::Value stored = {};

  const json::Value& value() const;  // The item must be a record, not a ledger entry.
};

class ImportSource {
 public:
  // Opens the file. Standard input is read from `in`, which must outlive the source. Fails with
  // `not_found` or `io_error`, or with `invalid_argument` if the format is ambiguous or there is no
  // key column.
  static Result<ImportSource> open(ImportOptions options, std::istream& in);

  // Reads the items up to a saved position, and calls `visit` for each valid one. Fails with
  // `conflict` if this part of the file has changed, or with the error of `visit`.
  Result<void> skip_to(const ImportPosition& from,
                       const std::function<Result<void>(ImportItem&)>& visit = {});

  // Returns the next item, or nullopt at the end. Fails only if the rest of the file cannot be
  // read.
  Result<std::optional<ImportItem>> next();
  Result<bool> has_more();
  // The position after the last item that next() returned.
  const ImportPosition& position() const { return position_; }
  std::uint64_t bytes() const;  // The number of bytes read so far.
  // Returns warnings for the user about the lines read so far, such as duplicate keys.
  std::vector<std::string> notices();
  std::uint64_t skipped() const { return skipped_; }
  bool is_table() const { return std::holds_alternative<text::Table>(reader_); }
  // Restores information that a table cannot carry, using `item.stored`. It restores the key field,
  // and also the field types if the file comes from `export --spreadsheet`. `item` must be the item
  // that was read last.
  void fit_to_stored(ImportItem& item);

 private:
  // One JSON document or table row, before it is converted to an item.
  struct Line {
    std::uint64_t number = 0;
    std::string text;   // The content as JSON text, also for a row of a table.
    std::string fault;  // See ImportItem::fault.
    // The remaining fields do not affect `text`. The saved position contains a hash of `text`,
    // which must stay the same between releases. `verdict` says whether the row is a record, or a
    // total or remark. The `ignored_…` fields describe remarks in cells beside the table.
    text::RowVerdict verdict = {};
    std::string ignored_fault = {};
    std::vector<std::string> ignored_columns = {};
    bool has_cell_fault = false;
    bool repeats_quantity = false;  // True if a merged cell repeats the quantity of another row.
  };
  // A warning for the user, with the further lines to which it applies.
  struct Note {
    std::string text;
    std::uint64_t repeats = 0;
    std::string lines = {};  // The line numbers of the first few repetitions.
    std::uint64_t last_line = 0;
    // If true, the note is shown only if the file has a decimal comma somewhere.
    bool needs_decimal_comma = false;
    // If set, the note is shown only if this column has a code, such as A-12.
    std::string needs_codes_in = {};
    bool is_refuted = false;  // True if another line has shown that the warning is false.
  };
  using Reader = std::variant<text::Documents, text::Table>;
  ImportSource(ImportOptions options, Reader reader)
      : options_{std::move(options)}, reader_{std::move(reader)} {}
  static Result<ImportSource> open_workbook(ImportOptions options, std::string beginning,
                                            const text::Source::Read& read);
  static Result<ImportSource> of_table(ImportOptions options, Result<text::Table> opened);
  // read_line() only reads a line. next_line() also advances the position and its hash.
  Result<std::optional<Line>> read_line();
  Result<std::optional<Line>> next_line();
  // Returns a cell's text without the protective apostrophe of `export --spreadsheet`.
  std::string text_of(std::string cell) const;
  Result<json::Value> typed(const std::string& column, const std::string& field) const;
  Result<json::Value> object_of(text::TableRow row) const;
  // Sets the item's key, write and idempotency key from the line.
  Result<void> fill(ImportItem& item, const Line& line);
  bool is_number_cell(const std::string& column) const;
  Result<json::Value> value_of_cell(const std::string& column, const std::string& field) const;
  Result<void> read_cells(json::Value& row);
  Result<void> read_quantity(const std::string& column, json::Value& cell);
  void check_text(const std::string& column, const std::string& field);
  void check_long_number(const std::string& column, const std::string& field);
  void note_conversion(const std::string& column, const std::string& field, const std::string& what,
                       std::uint64_t line);
  Result<void> read_entry_time(json::Value& row) const;
  void check_layout(const json::Value& row, bool is_sum);
  bool is_code(const std::string& column) const;
  void check_code(const std::string& name, const std::string& code);
  void check_codes(const json::Value& value, bool has_dimensions);
  void check_separators(const text::TableRow& row);
  const text::NumberDisplay& display_of(const std::string& column) const;
  void check_dates(const text::TableRow& row);
  void check_thousands(const std::string& column, const std::string& field);
  // Adds a warning to notices(). If the topic already has one, only `line` is added to it, unless
  // `line` is 0.
  Note& note(const std::string& topic, std::string notice, std::uint64_t line = 0);
  bool keep_type(const std::string& column, json::Value& cell, const json::Value* stored);
  // Adds a warning about a cell. If `line` is 0, the line of the latest item is used.
  Note& note_cell(const std::string& column, const std::string& field, const std::string& what,
                  std::uint64_t line = 0);
  void judge(const text::TableRow& row, Line& line);

  ImportOptions options_;
  Reader reader_;
  // True if text cells have the protective apostrophes of `export --spreadsheet`.
  bool has_text_cells_ = false;
  std::optional<Line> ahead_;  // The line that has_more() has read ahead.
  ImportPosition position_;
  // A second hash of the lines read so far, computed as in release 0.6, so that an import which
  // that release began can still be resumed. Release 0.6 rejected a row that had a remark in a cell
  // beside the table, and included the error message in its hash.
  std::string released_last_;
  std::map<std::string, Note> notes_;  // The warnings, by topic.
  std::vector<bool> is_number_;  // For each column of the last row, whether its cell is numeric.
  // The columns whose cells were converted to the type of the stored field.
  std::set<std::string> kept_types_;
  // For each column of the last row, the number format of its cell.
  std::vector<text::NumberDisplay> displays_;
  std::set<std::string> code_columns_;  // The workbook columns that contain codes such as A-12.
  mutable bool has_decimal_comma_ = false;
  // The smallest number of extra fields in any row so far.
  std::size_t least_surplus_ = 0;
  std::uint64_t least_surplus_line_ = 0;  // The first line with that number of extra fields.
  // The first ignored remark beside the table, for a warning.
  std::string ignored_notice_;
  // Detects totals and signature lines. It is unset with --keep-totals.
  std::optional<text::ReportRows> report_;
  std::vector<std::string> unused_columns_;
  std::uint64_t skipped_ = 0;
  std::string skipped_lines_;
  // The hash and line number of each key, to find duplicates.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> keys_;
  // The number of workbook bytes read so far. It is null for other formats.
  std::shared_ptr<std::uint64_t> workbook_bytes_;
};

}  // namespace mainstay::tool
