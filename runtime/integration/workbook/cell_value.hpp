// Converts the stored value of a workbook cell to text. A workbook stores dates, times and codes
// with leading zeros as numbers, and only the cell's number format distinguishes them. These
// functions do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/integration/text/table.hpp"

namespace mainstay::workbook {

// The options for converting cells to text.
struct CellForm {
  char decimal_mark = '.';
  std::string date_format = {};  // A pattern with %Y, %y, %m and %d. If empty, ISO 8601 is used.
  bool keep_spaces = false;      // Keep leading, trailing and no-break spaces.
};

// How a cell's number is meant, according to its number format.
struct NumberFormat {
  enum class Kind : std::uint8_t {
    number,
    digits,  // A code such as 00123 or 012-345.
    date,
    date_and_time,
    time,
    date_or_time,  // A built-in format whose meaning depends on the language.
    duration,
  };
  Kind kind = Kind::number;
  bool has_milliseconds = false;
  // For the kind `digits`, the format's literal text, with a zero byte in place of each digit.
  std::string mask = {};
  // The label with which a spreadsheet shows the number.
  text::NumberDisplay display = {};
  bool labels_text = false;  // True if the format adds a label to text, as "SN"@ does.

  // Parses a custom format code such as "dd.mm.yyyy" or "0.00".
  static NumberFormat of_code(std::string_view code);
  // Returns the format with one of Excel's built-in IDs.
  static NumberFormat built_in(std::uint64_t id);
};

// Each of the following functions returns a cell with its text. The cell's `fault` is set if the
// value is not usable. `is_1904` is true if the workbook counts dates from 1904 instead of 1900.
text::SheetCell number_cell(std::string_view stored, const NumberFormat& format, bool is_1904,
                            const CellForm& form);
// Converts a date that is stored as ISO 8601 text.
text::SheetCell iso_date_cell(std::string_view stored, const NumberFormat& format,
                              const CellForm& form);
// Decodes _xHHHH_ escapes, and composes accents that are stored as separate characters.
text::SheetCell text_cell(std::string stored, const CellForm& form);

// Returns true if the pattern has a year, a month, a day and no other specifier.
bool is_date_format(std::string_view pattern);

}  // namespace mainstay::workbook
