// Decides which rows of a table must not become part of a message. These are totals, signatures,
// and rows without a `group_by` value that contradict the group above them. The `group_by` values
// of a row are called its key.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "actors/adapters/file/csv.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/text/report_rows.hpp"
#include "runtime/text/table.hpp"

namespace mainstay::adapters {

class RowRules {
 public:
  // `keys` are the indexes of the `group_by` columns.
  RowRules(const text::Table& table, const CsvForm& form, std::vector<std::size_t> keys);

  // Unless `group_columns` is set, the rules infer which columns have one value for a whole group.
  // Call learn() with every row and then finish_learning(), before the first call to objection().
  void learn(const text::TableRow& row);
  void finish_learning();

  // Returns true if the row is ignored without creating a dead letter. Pass the rows in file order.
  bool skips(const text::TableRow& row);
  // Returns the reason to reject a row, or "" to accept it. Call it directly after skips() has
  // returned false for the row.
  std::string objection(const text::TableRow& row);

 private:
  // Counts how the values in one column compare with the value in the first row of their group.
  struct Evidence {
    // Rows with the group's key and an equal or different value.
    std::size_t same = 0, different = 0;
    std::size_t blank = 0, other = 0;  // Rows without a key and with an empty or different value.
  };

  bool is_totals(const text::TableRow& row) const;
  bool has_key(const text::TableRow& row) const;
  bool is_in_group(const text::TableRow& row) const;
  std::string contradiction(const text::TableRow& row) const;

  std::vector<std::string> names_;
  std::vector<std::size_t> keys_;
  std::vector<std::size_t> group_columns_;
  bool is_declared_ = false;
  TotalsRows totals_;
  text::ReportRows report_;
  std::string doubt_;               // The reason why the current row may not be a record, or "".
  std::vector<Evidence> evidence_;  // One entry for each column.
  text::TableRow first_;  // The first row of the current group. Its line is 0 if there is none.
  // The line of the last rejected row, or 0 if a row with a key has followed it.
  std::uint64_t rejected_line_ = 0;
};

// Checks that the rows of a decoded group agree in the columns of `group_columns`. If that is not
// set, it checks only columns that decide the order, customer, supplier, address or currency and
// that `mapping` reads from only some rows. `mapping` may be null. Errors: invalid_argument.
Result<void> check_group(const json::Value& document, const CsvForm& form,
                         const integration::Mapping* mapping);

}  // namespace mainstay::adapters
