// Tables as text, as people and spreadsheets save them (RFC 4180 and what is made of it): any
// separator, quoted fields, lines that end in CR, LF or both, Excel's line "sep=;", titles above
// the header, empty rows. What is certain is found out, the rest is said by TableForm or refused
// with the cause. The rows of a spreadsheet's sheet are read by the same rules. Reads as a stream:
// memory in proportion to a row.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/text/source.hpp"

namespace mainstay::text {

struct TableForm {
  char separator = '\0';          // '\0': found out, of , ; tab and |
  char quote = '"';               // '\0': none
  std::uint64_t header_line = 0;  // where the names of the columns stand, from 1; 0: found out
  // The columns' names where the file has none; then no row is a header.
  std::vector<std::string> columns = {};
  // Columns that there must be: the header is the first row that has them all, and the separator
  // the one that finds them. So with them more is certain.
  std::vector<std::string> required = {};
  bool fill_short = false;   // a row with fewer fields than columns has empty ones at its end
  bool keep_spaces = false;  // around fields without quotes
  bool keep_text = false;    // rows as they are written, too
  // Columns that a sheet probably has. The row with most of them is the header.
  std::vector<std::string> expected = {};
  // Notes beside the table are no fault. If columns are expected, neither is anything in a column
  // that is not expected or required.
  bool ignores_unused = false;
};

// How a sheet shows a number.
struct NumberLook {
  std::uint8_t places = UINT8_MAX;  // The most decimal places.
  bool is_scaled = false;           // As a percentage, or in thousands.
  bool has_label = false;           // The format adds text, such as "SN", that the field lacks.
  std::string unmasked = {};  // The stored digits, if the field has the form of a code: 012-345.
};

struct TableRow {
  std::uint64_t line = 0;            // its first, from 1
  std::vector<std::string> fields;   // one a column, unless there is a fault
  std::string fault = {};            // why it cannot be taken, with its line; reading can go on
  std::string text = {};             // with keep_text: without its line end
  std::vector<bool> is_number = {};  // By field. Only a sheet tells numbers from text.
  // The rest is set with ignores_unused.
  std::vector<std::size_t> ignored = {};  // The fields that hold a note or an ignored error.
  std::string ignored_fault = {};         // The row's fault without that setting, if it differs.
  bool is_note = false;                   // All other fields are empty.

  // With any settings: the fields that repeat a merged cell of an earlier row.
  std::vector<std::size_t> merged = {};
  // The fields from date cells, and those among them whose format leaves out their time of day.
  std::vector<std::size_t> dates = {}, hidden_times = {};
  std::vector<NumberLook> looks = {};  // By field, in a sheet.
  std::size_t surplus = 0;             // The number of empty fields after the last column.
  bool is_hidden = false;              // In a sheet.
  std::string doubt = {};              // A warning if a stray quote may enclose other rows.
};

// A cell of a sheet that is not empty.
struct SheetCell {
  std::uint32_t column = 0;  // From 0.
  std::string text;
  bool is_number = false;
  bool is_merged_with_above = false;  // The value is that of a merged cell that starts higher up.
  std::string fault = {};             // Why the cell has no usable value: "contains the error …".
  bool is_date = false, hides_time = false;
  NumberLook look = {};
};
struct SheetRow {
  std::uint64_t number = 0;      // From 1.
  std::vector<SheetCell> cells;  // From left to right. There is at least one.
  bool is_hidden = false;
};
// Returns the next row that is not empty, or nullopt at the end.
using SheetRows = std::function<Result<std::optional<SheetRow>>()>;

// "C" for the column 2.
std::string column_letters(std::uint32_t column);

class Table {
 public:
  // Reads the header. Errors: those of the source; invalid_argument: no header, a required column
  // is missing, a column's name stands twice, it is not certain what separates the fields.
  static Result<Table> open(Source source, TableForm form = {});
  // The same for a sheet, whose row numbers are the lines. Columns without a name are left out. The
  // form's separator and quote only say how `keep_text` writes the rows.
  static Result<Table> open_sheet(SheetRows rows, TableForm form = {});
  bool is_sheet() const { return sheet_.has_value(); }

  const std::vector<std::string>& columns() const { return form_.columns; }
  char separator() const { return form_.separator; }
  // With keep_text: the header as it is written, without its line end.
  const std::string& header_text() const { return header_text_; }
  // The column of this name; if there is none, the only one that differs in letter case, spaces,
  // line breaks, underscores, hyphens and an apostrophe in front.
  std::optional<std::size_t> column(std::string_view name) const;

  // The next row that is not empty; nullopt at the end. Errors: those of the source.
  Result<std::optional<TableRow>> next();
  // A row as an object of texts, by column. Empty fields of columns without a name are left out.
  // Errors: invalid_argument: the row's fault.
  Result<json::Value> object_of(TableRow row) const;

  const Source& source() const { return source_; }  // That of a sheet is empty.

 private:
  struct Sheet {
    SheetRows rows;
    std::deque<SheetRow> ahead = {};         // Read to find the header.
    std::vector<std::uint32_t> places = {};  // The sheet's column for each of the table's.
    std::vector<std::uint32_t> boxes = {};   // The columns of merged notes beside the header.
  };

  Table(Source source, TableForm form) : source_{std::move(source)}, form_{std::move(form)} {}
  Result<void> look();
  Result<void> read_more();
  void pass_empty_lines();
  Result<std::optional<TableRow>> read();
  std::string fault_of(TableRow& row, std::string_view text) const;
  Result<void> look_at_sheet();
  Result<void> take_header(const SheetRow& header, const std::vector<std::string>& by_column);
  bool ignores_nameless(bool is_apart) const;
  void mark_notes(TableRow& row) const;
  Result<std::optional<TableRow>> read_sheet();

  std::optional<Sheet> sheet_;
  Source source_;
  TableForm form_;
  std::string text_;  // what is not read yet begins at at_
  std::size_t at_ = 0;
  std::uint64_t line_ = 1;
  std::uint64_t header_line_ = 0;  // 0: none
  std::string header_text_;
  std::vector<std::vector<std::string>>
      top_rows_;                    // The levels of the header, and the rows above it.
  std::vector<std::size_t> notes_;  // The columns that hold a note and no data.
  std::uint64_t notes_end_ = 0;     // The last line for which that was checked.
  bool ended_ = false;
};

// "4,01E+12" for an article or order number: a spreadsheet has shortened it, and its last digits
// are lost.
bool is_cut_number(std::string_view field);

// Whether the field is a label such as "Total:" or "合计".
bool is_totals_label(std::string_view field);
// Whether the row sums up a table: the field at `label` is such a label, and the other fields are
// numbers and gaps.
bool is_totals_row(const std::vector<std::string>& fields, std::size_t label);
// The same for a row without gaps, such as "Total,6": a label, and then only amounts.
bool is_full_totals_row(const std::vector<std::string>& fields);

// Spreadsheets calculate a text that begins with a sign, and make other numbers and dates of those
// that begin with a digit. As a cell such a text stands behind an apostrophe, and so does one that
// has an apostrophe there itself.
std::string as_text_cell(std::string text);
std::string of_text_cell(std::string cell);

// One row as text, with `end` behind it. A field that holds the separator, a quote or a line break,
// or has spaces at its ends, stands in quotes; where `quote` is '\0', as it is.
std::string table_line(const std::vector<std::string>& fields, char separator = ',',
                       std::string_view end = "\r\n", char quote = '"');

}  // namespace mainstay::text
