// Reads one sheet of an Excel workbook (.xlsx) as a table. Rows are streamed, and shared strings
// beyond a few MiB go to a temporary file. Memory use therefore does not grow with the number of
// rows, except for 16 bytes for each merged range. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/text/table.hpp"
#include "runtime/integration/workbook/sheet.hpp"

namespace mainstay::workbook {

// The options for reading a workbook.
struct WorkbookForm {
  // The sheet's name, or its position counted from 1. If empty, the only visible sheet with a
  // matching table is used.
  std::string sheet = {};
  // The limit for the unpacked size of the file, and for the total text of its cells.
  std::uint64_t unpacked_bytes_max = std::uint64_t{1} << 30;
  CellForm cells = {};
};

// Returns true if a file that starts with these bytes can be a workbook.
inline bool has_zip_signature(std::string_view beginning) {
  return beginning.starts_with("PK\x03\x04");
}

class Workbook {
 public:
  // Opens the workbook and chooses the sheet. Fails with `invalid_argument` if the file is not an
  // intact workbook, or if no sheet or several sheets match. It can also fail with `too_large` or
  // `io_error`.
  static Result<Workbook> open(Bytes bytes, WorkbookForm form, text::TableForm table);

  const std::string& sheet_name() const { return sheet_.name; }
  // The visible, non-empty sheets that open() did not choose. The list is empty if
  // WorkbookForm::sheet named the sheet.
  const std::vector<std::string>& other_sheets() const { return other_sheets_; }
  // Returns the sheet as a table, starting at its first row on each call. The table may outlive
  // this object. Fails with the errors of open() and of Table::open_sheet().
  Result<text::Table> table() const;

 private:
  Workbook(std::shared_ptr<SharedParts> parts, WorkbookForm form, text::TableForm table)
      : parts_{std::move(parts)}, form_{std::move(form)}, table_{std::move(table)} {}

  // select() makes a sheet the current one. select_named() chooses the sheet that the options name,
  // and select_best() the sheet that matches the expected table best.
  Result<void> select(const SheetEntry& sheet);
  Result<void> select_named();
  Result<void> select_best();

  std::shared_ptr<SharedParts> parts_;
  WorkbookForm form_;
  text::TableForm table_;
  SheetEntry sheet_;
  std::vector<std::string> other_sheets_;
  MergedRanges merged_;
};

}  // namespace mainstay::workbook
