// Decides which rows of a table must not become part of a message. The `group_by` values of a row
// are called its key, and rows with the same key form a group, such as the lines of one order. A
// row without a key continues the group above it.
//
// A "group column" has one value for the whole group, such as the customer. The rules reject
// totals, signature lines, and rows without a key that differ from their group in a group column.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "actors/adapters/file/csv.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/integration/workbook/table_reader.hpp"

namespace mainstay::adapters {

class RowRules {
 public:
  // `keys` are the indexes of the `group_by` columns.
  RowRules(const text::Table& table, const CsvForm& form, std::vector<std::size_t> keys);

  // Unless `group_columns` is set, the rules infer which columns have one value for a whole group.
  // Call learn() with every row and then finish_learning(), before the first call to objection().
  void learn(const workbook::ReadRow& row);
  void finish_learning();

  // Returns true if the row is ignored without creating a dead letter.
  bool skips(const workbook::ReadRow& row) const;
  // Returns the reason to reject a row, or "" to accept it. Pass the rows that are not skipped, in
  // file order.
  std::string objection(const workbook::ReadRow& row);

 private:
  // Counts how the values in one column compare with the value in the first row of their group.
  // finish_learning() uses the counts to choose the group columns.
  struct Evidence {
    // The number of rows that have the group's key and an equal (or empty) value, and the number
    // with a different value.
    std::size_t same = 0, different = 0;
    // These count rows whose `group_by` columns are empty. `blank` counts those with an empty cell
    // in this column, and `other` those whose cell differs from the group's first row.
    std::size_t blank = 0, other = 0;
  };

  bool has_key(const text::TableRow& row) const;
  // Returns true if the row has the same key as the first row of the current group.
  bool is_in_group(const text::TableRow& row) const;
  // Returns the reason why a row without a key cannot continue the group above it, or "".
  std::string contradiction(const text::TableRow& row) const;

  // The names of all columns. `keys_` and `group_columns_` hold indexes into this list.
  std::vector<std::string> names_;
  std::vector<std::size_t> keys_;
  std::vector<std::size_t> group_columns_;
  // True if the setting `group_columns` lists the group columns, so that they need not be inferred.
  bool is_declared_ = false;
  TotalsRows totals_;
  std::vector<Evidence> evidence_;  // One entry for each column.
  text::TableRow first_;  // The first row of the current group. Its line is 0 if there is none.
  // The line of the last rejected row, or 0 if a row with a key has followed it.
  std::uint64_t rejected_line_ = 0;
};

// Checks that the rows of a decoded group agree in their group columns. For example, two rows of
// one order must not name different customers if the mapping reads only the first row.
//
// If `group_columns` is not set, a column is checked only if it decides the order, customer,
// supplier, address or currency, and `mapping` reads it from only some rows. `mapping` may be null.
// Errors: invalid_argument.
Result<void> check_group(const json::Value& document, const CsvForm& form,
                         const integration::Mapping* mapping);

}  // namespace mainstay::adapters
