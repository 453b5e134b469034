// What import reads: a file of records or ledger entries, one after the other, each with the
// operation id that makes its writing happen once.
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
  std::string file;    // "-": standard input
  std::string format;  // "ndjson", "csv", "xlsx"; "": by the file's name or its first bytes
  std::string key = "key";
  std::string encoding;  // "": as the file says, else UTF-8
  bool ledger = false;
  // CSV
  text::TableForm table;
  std::vector<std::string> json_columns;  // whose fields are numbers, true, null …, not text
  std::string decimal;                    // "point", "comma": the mark in numbers; "": point
  bool keep_totals = false;               // A row such as "Total,6" is a record.
  // Excel workbooks
  std::string sheet;  // Its name or position. Empty: the only one that has the key column.
  std::uint64_t unpacked_bytes_max = std::uint64_t{1} << 30;
  std::string time_column = {};          // Of a ledger's export. It is not part of the entries.
  record::Declaration declaration = {};  // Of the collection.
};

// The CSV column for the time at which an entry was posted: "time", or "@time" if the ledger has a
// dimension of that name. Empty for documents. `collection` is as the API describes it.
std::string entry_time_column(const json::Value& collection);

struct ImportItem {
  std::uint64_t line = 0;  // its first, from 1
  std::string key;
  json::Value write;        // {"put":{…}} or {"post":{…}} of POST /v1/batch
  std::string operation;    // the same for the same line of the same file, wherever it is imported
  std::string fault;        // why it cannot be written, with its line; then the rest is empty
  bool is_skipped = false;  // A subtotal, a signature line or a note.
  std::uint64_t revision = 0;  // Of an exported ledger entry, in the cluster that it came from.
  json::Value stored = {};  // What the key holds before the import, as the API lists it, or null.

  const json::Value& value() const;  // REQUIRES: a record's
};

class ImportSource {
 public:
  // Standard input comes from `in`, which must outlive this. Errors: not_found, io_error;
  // invalid_argument: the form is not certain, or has no column with keys.
  static Result<ImportSource> open(ImportOptions options, std::istream& in);

  // Reads what was imported again, so that another file under the same name is noticed. Errors:
  // conflict, and those of `visit`, which gets each valid item.
  Result<void> skip_to(const ImportPosition& from,
                       const std::function<Result<void>(ImportItem&)>& visit = {});

  // nullopt at the end. Errors: the file cannot be read any further.
  Result<std::optional<ImportItem>> next();
  Result<bool> has_more();
  const ImportPosition& position() const { return position_; }  // behind what next() gave
  std::uint64_t bytes() const;                                  // read so far
  // What the user should know about the lines that were read, such as duplicate keys.
  std::vector<std::string> notices();
  std::uint64_t skipped() const { return skipped_; }
  bool is_table() const { return std::holds_alternative<text::Table>(reader_); }
  // Gives the latest item what a table cannot carry: the key field of `item.stored`, and also its
  // types if the file comes from `export --spreadsheet`.
  void fit_to_stored(ImportItem& item);

 private:
  // A line, before anybody asks what it means.
  struct Line {
    std::uint64_t number = 0;
    std::string text;   // JSON; the same for a row of a table
    std::string fault;  // as in ImportItem
    // These do not change `text`, so that saved positions stay valid.
    text::RowVerdict verdict = {};
    std::string ignored_fault = {};
    std::vector<std::string> ignored_columns = {};
    bool has_cell_fault = false;
    bool repeats_quantity = false;  // Of another row, through a merged cell.
  };
  struct Note {
    std::string text;
    std::uint64_t repeats = 0;
    std::string lines = {};  // The first of the repeats.
    std::uint64_t last_line = 0;
    bool needs_decimal_comma = false;  // It applies only if the file has one somewhere.
    std::string needs_codes_in = {};   // It applies only if this column has a code somewhere.
    bool is_refuted = false;           // By another line.
  };
  using Reader = std::variant<text::Documents, text::Table>;
  ImportSource(ImportOptions options, Reader reader)
      : options_{std::move(options)}, reader_{std::move(reader)} {}
  static Result<ImportSource> open_workbook(ImportOptions options, std::string beginning,
                                            const text::Source::Read& read);
  static Result<ImportSource> of_table(ImportOptions options, Result<text::Table> opened);
  Result<std::optional<Line>> read_line();
  Result<std::optional<Line>> next_line();
  std::string text_of(std::string cell) const;  // of a table
  Result<json::Value> typed(const std::string& column, const std::string& field) const;
  Result<json::Value> object_of(text::TableRow row) const;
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
  const text::NumberLook& look_of(const std::string& column) const;
  void check_dates(const text::TableRow& row);
  void check_thousands(const std::string& column, const std::string& field);
  // Adds to notices(). If the topic has a notice already, it only adds the line, unless that is 0.
  Note& note(const std::string& topic, std::string notice, std::uint64_t line = 0);
  bool keep_type(const std::string& column, json::Value& cell, const json::Value* stored);
  // Without a line, it is about the latest item.
  Note& note_cell(const std::string& column, const std::string& field, const std::string& what,
                  std::uint64_t line = 0);
  void judge(const text::TableRow& row, Line& line);

  ImportOptions options_;
  Reader reader_;
  bool has_text_cells_ = false;  // as export --spreadsheet writes them
  std::optional<Line> ahead_;    // read by has_more()
  ImportPosition position_;
  std::string
      released_last_;  // The hash of release 0.6, which rejected rows with a note beside them.
  std::map<std::string, Note> notes_;    // By topic.
  std::vector<bool> is_number_;          // By column, for the row that was read last.
  std::set<std::string> kept_types_;     // The columns that got the type of a stored field.
  std::vector<text::NumberLook> looks_;  // Like `is_number_`.
  std::set<std::string> code_columns_;   // Those of a sheet with text such as A-12.
  mutable bool has_decimal_comma_ = false;
  std::size_t least_surplus_ = 0;
  std::uint64_t least_surplus_line_ = 0;  // The first line with so few fields.
  std::string ignored_notice_;
  std::optional<text::ReportRows> report_;
  std::vector<std::string> unused_columns_;
  std::uint64_t skipped_ = 0;
  std::string skipped_lines_;
  std::deque<std::pair<std::uint64_t, std::uint64_t>> keys_;  // The hash and the line of each key.
  std::shared_ptr<std::uint64_t> workbook_bytes_;  // Read so far. Null for other formats.
};

}  // namespace mainstay::tool
