// Adapts the rows of a file that `mainstay import` reads to the collection's declaration, and
// validates them. ImportOptions holds the command's options and that declaration. An ImportItem is
// one record or ledger entry from the file. These functions do no I/O.
#pragma once

#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

// How the cells of a column are converted.
enum class ColumnKind : std::uint8_t {
  text,
  quantity,  // A decimal number that is stored as text.
  moment,    // A timestamp, which is stored in UTC.
  typed,     // The declaration does not allow text, so the cell is parsed as JSON.
  choice,    // The schema has an `enum` that lists both text and other values.
};
ColumnKind kind_of_column(const ImportOptions& options, const std::string& column);

// Returns the `enum` value that the cell spells, or else the cell as text. The column's kind must
// be `choice`.
json::Value choice_of_cell(const ImportOptions& options, const std::string& column,
                           const std::string& cell);

bool is_indexed_column(const ImportOptions& options, const std::string& column);

// Returns the record value or ledger entry for a row. The key field stays in the value only if the
// schema or an index names that field.
//
// `is_table` is true if the row comes from a table, such as a CSV file. A table has a cell for
// every column, so it cannot omit a field. Empty cells that the declaration rejects are therefore
// left out, or become null if the field is required.
json::Value content_of_row(json::Value row, const ImportOptions& options, bool is_table);

// Gives an entry an empty `data` object if the ledger's schema needs one.
void add_missing_data(json::Value& entry, const record::Declaration& declaration);

// Runs the checks that need no stored records, such as those of the key, the size and the schema.
// Fails with `invalid_argument` or `too_large`.
Result<void> check_import_item(const ImportItem& item, const record::Declaration& declaration);

}  // namespace mainstay::tool
