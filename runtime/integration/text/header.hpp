// Derives column names from a table header that spans several rows (levels), repeats names, or has
// notes beside it. The rules are the same for CSV files and for workbook sheets. `form` holds the
// caller's reading options, including the names of the columns that it requires or expects. This
// header is internal to runtime/integration/text, and does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "runtime/integration/text/table.hpp"

namespace mainstay::text {

using Cells = std::vector<std::string>;  // The cells of one row, indexed by column.

struct Header {
  Cells names;
  std::size_t last = 0;  // The index of the header's last row.
};

// Builds the header that includes `rows[at]`. If the header's last row repeats a name, the name of
// the column group is put in front of it, as in "Closing Qty". Names can still repeat afterwards.
Header header_around(const std::vector<Cells>& rows, std::size_t at, const TableForm& form);

// Returns true if `form.required` or `form.expected` lists a column of this name.
bool is_known(const std::string& name, const TableForm& form);
// Returns true if this column is unused and its faults may be ignored. That requires
// `form.ignores_unused` and a list of expected columns, and the name must be neither expected nor
// required.
bool is_unused(const std::string& name, const TableForm& form);
// Returns how many of the `wanted` names occur in `names`.
std::size_t count_found(const Cells& names, const std::vector<std::string>& wanted);

// Returns the columns whose heading is a note, set apart from the table by an empty column.
std::vector<std::size_t> note_columns(const std::vector<Cells>& rows, const Header& header,
                                      const TableForm& form);

}  // namespace mainstay::text
