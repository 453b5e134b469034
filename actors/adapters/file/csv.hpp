// Splits CSV files and spreadsheets into messages, converts their rows to JSON, and writes JSON
// documents as CSV. A "part" is the text of one message: the header and either one row or one group
// of rows, such as the lines of an order. The functions have no side effects.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/adapters/file/parts.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/workbook/table_reader.hpp"

namespace mainstay::adapters {

// How to treat a row that holds totals instead of data. It becomes a dead letter (`reject`), is
// ignored (`skip`), or is read like any other row (`read`).
enum class TotalsRows : std::uint8_t { reject, skip, read };

// The settings that describe the layout of a table.
struct CsvForm {
  char delimiter = '\0';  // With '\0', reading detects the delimiter, and writing uses a comma.
  char quote = '"';       // '\0' disables quoting.
  bool header = true;
  std::uint64_t header_line = 0;  // The line number of the header, from 1. With 0, it is detected.
  // The column names. They name the columns of a file without a header. For a file with a header,
  // they give the spelling that mappings use. For output, they select the columns to write.
  std::vector<std::string> columns;
  // Rows with the same values in these columns form one message, even if they are not adjacent. A
  // row in which all these columns are empty belongs to the group above it.
  std::vector<std::string> group_by;
  bool keep_spaces = false;  // Keeps the spaces around unquoted fields.
  // The columns that have one value for a whole group. If unset, they are inferred from the file.
  std::optional<std::vector<std::string>> group_columns = {};
  TotalsRows totals = TotalsRows::read;
};

// Opens a CSV file or a workbook with these settings. The errors are those of TableFile::rows().
Result<workbook::TableReader> open_table(const workbook::TableFile& file, const CsvForm& form);
// Opens the text of a CSV file.
Result<workbook::TableReader> open_table(const SharedText& text, const CsvForm& form);

// Splits a table into parts. It reads the table twice, because a first pass validates all rows.
// Errors: invalid_argument, with the line number, if a column of `group_by` is missing, or no row
// has the right number of fields.
Result<FileParts> table_parts(workbook::TableReader reader, const CsvForm& form);
// Returns all rows of a sheet as one part. Errors: invalid_argument for the first rejected row.
Result<FileParts> table_as_one_part(workbook::TableReader reader, const CsvForm& form);

// Returns the names in `form.columns` that are not in the file's header.
std::vector<std::string> missing_columns(const text::Table& table, const CsvForm& form);

// Parses the rows of one part, or of an entire file if `whole` is set. Each row becomes an object
// with string values. Errors: invalid_argument.
Result<json::Array> csv_rows(std::string_view body, const CsvForm& form, bool whole);

using CsvCells = std::vector<std::vector<std::string>>;

// Returns the rows of a CSV file for the document. There is one row for each item of the array at
// the JSON pointer `rows`, or one for the document if `rows` is "". A column is a field name of the
// item, or a JSON pointer. A pointer that the item lacks refers to the document.
//
// A withdrawal has no items. It still gets one row if the columns include its `/action`.
// Errors: invalid_argument.
Result<CsvCells> csv_cells(const json::Value& document, const std::string& rows,
                           const std::vector<std::string>& columns);

// Writes the document as one CSV row. If the JSON pointer `rows` is not empty, it writes one row
// for each item of that array instead. Each entry of `form.columns` is a field name or a JSON
// pointer, whose header is its names joined by points. Without columns, it writes all fields of the
// items of the array "rows", as an export's column table makes them. If the file is
// `for_spreadsheet`, a formula is written as text. Errors: invalid_argument.
Result<std::string> write_csv(const json::Value& document, const std::string& rows,
                              const CsvForm& form, bool for_spreadsheet);

}  // namespace mainstay::adapters
