// The one reader of CSV files and Excel sheets, which `mainstay import` and the file adapter share.
// A TableFile holds the bytes. A TableReader streams their rows, and says which of them are not
// records. Memory use does not grow with the number of rows. Not thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/text/report_rows.hpp"
#include "runtime/integration/text/table.hpp"
#include "runtime/integration/workbook/workbook.hpp"

namespace mainstay::workbook {

// The options for telling records from other rows.
struct RowChecks {
  std::vector<std::string> keys = {};  // The columns that identify a record or a group of rows.
  bool has_groups = false;             // If true, a row without a key continues the group above it.
  bool keeps_totals = false;   // If true, totals and signature lines are neither notes nor doubts.
  bool trusts_quotes = false;  // If true, a quoted field may look like several rows.
};

// A row with the reader's findings. `is_note` is also true for a signature line, and for a total
// whose amounts are the sums of the records above it.
struct ReadRow : text::TableRow {
  // True if the row has only numbers and a label such as "Total", whether or not they are sums.
  bool is_totals = false;
  // Why the row may not be a record, as in "looks like a row of totals …", or "".
  std::string report_doubt = {};
  // Why the values may be in the wrong columns or rows, with the line number, or "".
  std::string misfit = {};
};

class TableReader {
 public:
  using Open = std::function<Result<text::Table>()>;
  TableReader(text::Table table, Open open_again, RowChecks checks);

  const text::Table& table() const { return table_; }
  // Returns the next row that is not empty, or nullopt at the end. Fails if the rest of the file
  // cannot be read, as at a byte that is invalid in its encoding.
  Result<std::optional<ReadRow>> next();
  // Returns a second reader at the first row. For a stream of text, it has only the first rows.
  Result<TableReader> again() const;

  // For a workbook, the sheet that is read and the visible sheets that are not.
  std::string sheet;
  std::vector<std::string> other_sheets;

 private:
  bool is_totals(const std::vector<std::string>& fields) const;
  std::string misfit_of(const text::TableRow& row);

  text::Table table_;
  Open open_again_;
  RowChecks checks_;
  std::vector<std::size_t> keys_;
  text::ReportRows report_;
  std::optional<std::size_t> first_surplus_;  // The number of extra fields in the first row.
};

struct TableFile {
  Bytes bytes;  // The whole file, or the first 256 KiB of a stream.
  bool is_workbook = false;
  std::string encoding = {};  // The named encoding of a text, or "".
  WorkbookForm book = {};
  text::Source::Read rest = {};  // For a stream, such as a pipe, it returns the bytes that follow.

  // Returns the file's text, for formats other than tables. A stream can be read only once.
  text::Source source() const;
  // Reads the header. A stream can be read only once. The errors are those of Table::open() and
  // Workbook::open().
  Result<TableReader> rows(const text::TableForm& form, RowChecks checks = {}) const;
  // Works like rows(), but does not consume a stream, of which it sees only the first rows.
  Result<TableReader> preview(const text::TableForm& form, RowChecks checks = {}) const;
  // Stores the rest of a stream, so that `bytes` is the whole file. A workbook needs this, because
  // a ZIP archive is read from its end. Fails with `too_large` or `io_error`.
  Result<void> store_rest();
};

}  // namespace mainstay::workbook
