// Detects the field separator and the header of a CSV table from its first rows. `form` holds the
// caller's reading options. This header is internal to runtime/integration/text, and does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/integration/text/table.hpp"

namespace mainstay::text {

// The number of rows in which shape_of() looks for the header.
inline constexpr std::size_t table_rows_sampled = 100;

struct Shape {
  char separator = ',';
  // The column names, from TableForm::columns or from the header.
  std::vector<std::string> columns;
  std::size_t begin = 0;          // The offset at which the header row begins.
  std::size_t end = 0;            // The offset after the header row.
  std::uint64_t lines = 0;        // The number of line ends before `end`.
  std::uint64_t header_line = 0;  // The header's line number, or 0 if there is no header.
  bool is_renamed = false;  // True if the column names differ from the fields of the header row.
  std::vector<std::size_t> notes = {};  // The columns that hold a note beside the table.
  std::uint64_t notes_end = 0;          // The last line that was examined for notes.
};

// Detects the shape of a table. `text` begins at line number `line` and holds the table's first
// rows, or all rows if `ended` is true. Fails with `invalid_argument` in the cases that Table::open
// lists.
Result<Shape> shape_of(std::string_view text, bool ended, std::uint64_t line,
                       const TableForm& form);

// Returns the index of the column with this name. Without an exact match, the search ignores letter
// case, spaces, line breaks, underscores, hyphens and a leading apostrophe, and that match must be
// unique.
std::optional<std::size_t> column_of(const std::vector<std::string>& columns,
                                     std::string_view name);

// Formats names for a message, as in "'a', 'b'". A long list is truncated.
std::string quoted_names(const std::vector<std::string>& names);

}  // namespace mainstay::text
