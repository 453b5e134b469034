// Reads and writes CSV tables (RFC 4180 and its common variants). The reader accepts any separator,
// quoted fields, CR, LF and CR LF line ends, Excel's "sep=;" line, titles above the header, and
// empty rows. It detects the format where that is unambiguous. Otherwise TableForm must specify it,
// or the reader fails with the cause. The rows of a workbook's sheet are read by the same rules.
// The input is streamed, so memory use is proportional to one row.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/text/source.hpp"

namespace mainstay::text {

// The options for reading a table.
struct TableForm {
  // The default '\0' detects a comma, semicolon, tab or '|'. A separator that yields no table with
  // several columns is replaced by a detected one that does.
  char separator = '\0';
  char quote = '"';  // '\0' disables quoting.
  // The header's line number, counted from 1. The default 0 detects it.
  std::uint64_t header_line = 0;
  // The column names for a file that has no header. If this is set, every row is data.
  std::vector<std::string> columns = {};
  // The columns that must exist. They make detection more reliable, because the header must be the
  // first row that has all of them, and the separator must produce that row.
  std::vector<std::string> required = {};
  bool fill_short = false;   // If true, a row with too few fields is padded with empty fields.
  bool keep_spaces = false;  // If true, spaces and tabs around unquoted fields are kept.
  bool keep_text = false;    // If true, each row's original text is returned too.
  // The columns that a sheet probably has. The row that contains the most of them is the header.
  std::vector<std::string> expected = {};
  // If true, notes beside the table do not count as faults. If `expected` is set, faults in columns
  // that are neither expected nor required are ignored too.
  bool ignores_unused = false;
  // If true, columns with the same name get their column letters, as in "Unit (C)" and "Unit (F)",
  // unless that name is required or expected.
  bool renames_repeats = false;
};

// Describes how a sheet displays a number.
struct NumberDisplay {
  bool has_label = false;  // True if the format adds text, such as "SN", that the field lacks.
  // The stored digits, if the format turns them into a code such as 012-345.
  std::string unmasked = {};
};

struct TableRow {
  std::uint64_t line = 0;  // The row's first line, counted from 1.
  // There is one field for each column, unless the row has a fault.
  std::vector<std::string> fields;
  // If the row is unusable, the reason with the line number. Later rows can still be read.
  std::string fault = {};
  // The original text without its line end. It is set only with `keep_text`.
  std::string text = {};
  // True for each field that is a number. Only a sheet distinguishes numbers from text.
  std::vector<bool> is_number = {};
  // This member and the next two are for TableForm::ignores_unused. `ignored` lists the indexes of
  // the fields that hold a note or an ignored error.
  std::vector<std::size_t> ignored = {};
  std::string ignored_fault = {};  // The fault that the row would have without `ignores_unused`.
  // True if all fields except the ignored ones are empty, or if the row repeats a title or header
  // row.
  bool is_note = false;

  // The indexes of the fields that repeat a merged cell of an earlier row.
  std::vector<std::size_t> merged = {};
  // `dates` lists the fields that come from date cells. `hidden_times` lists the date fields whose
  // format hides their time of day.
  std::vector<std::size_t> dates = {}, hidden_times = {};
  // The display format of each field. It is set only for a sheet.
  std::vector<NumberDisplay> displays = {};
  std::size_t surplus = 0;        // The number of empty fields after the last column.
  bool is_hidden = false;         // True for a hidden row of a sheet.
  bool may_enclose_rows = false;  // True if a stray quote may enclose other rows.
};

// A cell of a sheet that is not empty.
struct SheetCell {
  std::uint32_t column = 0;  // The column index, counted from 0.
  std::string text;
  bool is_number = false;
  // True if the value comes from a merged cell that starts in an earlier row.
  bool is_merged_with_above = false;
  // If the cell has no usable value, the reason, such as "contains the error …".
  std::string fault = {};
  bool is_date = false, hides_time = false;
  NumberDisplay display = {};
};
struct SheetRow {
  std::uint64_t number = 0;      // The row number, counted from 1.
  std::vector<SheetCell> cells;  // From left to right. There is at least one.
  bool is_hidden = false;
};
// Returns the next row that is not empty, or nullopt at the end.
using SheetRows = std::function<Result<std::optional<SheetRow>>()>;

// Returns a column's spreadsheet name, such as "C" for the index 2.
std::string column_letters(std::uint32_t column);

class Table {
 public:
  // Reads the header. Errors of the source are passed on. Fails with `invalid_argument` if there is
  // no header, a required column is missing, a column name occurs twice, or the separator is
  // ambiguous.
  static Result<Table> open(Source source, TableForm form = {});
  // Works like open(), for a sheet. Row numbers take the role of line numbers, and columns without
  // a name are omitted. The form's separator and quote only determine how `keep_text` formats the
  // rows.
  static Result<Table> open_sheet(SheetRows rows, TableForm form = {});
  bool is_sheet() const { return sheet_.has_value(); }

  const std::vector<std::string>& columns() const { return form_.columns; }
  char separator() const { return form_.separator; }
  // Returns the header's original text without its line end. It is set only with `keep_text`.
  const std::string& header_text() const { return header_text_; }
  // Returns the index of the column with this name. Without an exact match, the search ignores
  // letter case, spaces, line breaks, underscores, hyphens and a leading apostrophe, and that match
  // must be unique.
  std::optional<std::size_t> column(std::string_view name) const;

  // Returns the next non-empty row, or nullopt at the end. Errors of the source are passed on.
  Result<std::optional<TableRow>> next();
  // Converts a row to a JSON object that maps column names to strings. Empty fields of unnamed
  // columns are omitted. Fails with `invalid_argument` if the row has a fault.
  Result<json::Value> object_of(TableRow row) const;

  const Source& source() const { return source_; }  // For a sheet, the source is empty.

 private:
  struct Sheet {
    SheetRows rows;
    std::deque<SheetRow> ahead = {};  // The rows that were read ahead to find the header.
    // Maps each table column to its column in the sheet.
    std::vector<std::uint32_t> sheet_columns = {};
    std::vector<std::uint32_t> boxes = {};  // The columns of merged notes beside the header.
  };

  Table(Source source, TableForm form) : source_{std::move(source)}, form_{std::move(form)} {}
  // Detects the separator and the header of a CSV text, and consumes the header.
  Result<void> detect_layout();
  // Drops the consumed part of `text_`, and appends more text from the source.
  Result<void> read_more();
  void pass_empty_lines();
  // Reads the next row of a CSV text. read_sheet() does the same for a sheet.
  Result<std::optional<TableRow>> read();
  // Adjusts a CSV row to the table's width if that loses no data. Returns the row's fault, or "".
  // `text` is the row's original text.
  std::string fault_of(TableRow& row, std::string_view text) const;
  // These two functions find a sheet's header and set the table's columns from it.
  Result<void> detect_sheet_layout();
  Result<void> take_header(const SheetRow& header, const std::vector<std::string>& by_column);
  // Returns true if values in an unnamed column are ignored. `is_apart` is true if the column is
  // not adjacent to the table.
  bool ignores_nameless(bool is_apart) const;
  // Adds the note columns to `row.ignored`, and sets `row.is_note` if no other field has a value.
  void mark_notes(TableRow& row) const;
  Result<std::optional<TableRow>> read_sheet();

  std::optional<Sheet> sheet_;
  Source source_;
  TableForm form_;
  std::string text_;  // The buffered text. Its unread part begins at `at_`.
  std::size_t at_ = 0;
  std::uint64_t line_ = 1;
  std::uint64_t header_line_ = 0;  // This is 0 if there is no header.
  std::string header_text_;
  std::vector<std::vector<std::string>>
      top_rows_;                    // The rows of the header, and the rows above it.
  std::vector<std::size_t> notes_;  // The columns that hold a note and no data.
  std::uint64_t notes_end_ = 0;     // The last line that was examined to find `notes_`.
  bool ended_ = false;
};

// Returns true for a value such as "4,01E+12". It is probably an article or order number that a
// spreadsheet has shortened, so that its last digits are lost.
bool is_cut_number(std::string_view field);

// Returns true if the field is a label such as "Total:" or "合计".
bool is_totals_label(std::string_view field);
// Returns true if the row is a row of totals. The field at `label` must be a totals label, and the
// other fields must be amounts, or a mix of numbers and empty fields.
bool is_totals_row(const std::vector<std::string>& fields, std::size_t label);
// Returns true for a formatted number such as "-1.200,50 €", but not for a date, time or code.
bool is_amount(std::string_view field);

// as_text_cell() adds a leading apostrophe to a text that a spreadsheet would otherwise change.
// Spreadsheets evaluate a text that begins with a sign, and convert a text that begins with a digit
// to a number or date. A text that already begins with an apostrophe gets a second one.
// of_text_cell() reverses this.
std::string as_text_cell(std::string text);
std::string of_text_cell(std::string cell);
// Returns true for the text cells that a spreadsheet would run. A negative number is not a formula.
bool is_formula(std::string_view cell);

// Formats one row as CSV, followed by `end`. A field is quoted if it contains the separator, a
// quote or a line break, or if it has leading or trailing spaces or tabs. If `quote` is '\0', no
// field is quoted.
std::string table_line(const std::vector<std::string>& fields, char separator = ',',
                       std::string_view end = "\r\n", char quote = '"');

}  // namespace mainstay::text
