// Decides which rows of a table must not become part of a message: totals, signatures, and rows
// without a group_by value that contradict the group above them. Pure.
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
  // `keys` are the columns of group_by.
  RowRules(const text::Table& table, const CsvForm& form, std::vector<std::size_t> keys);

  // Unless group_columns is set, the file itself shows which columns describe a whole group. Call
  // learn() with every row, and then finish_learning(), before the first objection().
  void learn(const text::TableRow& row);
  void finish_learning();

  // Whether the row is left out without a dead letter. Call it with the rows in the order of the
  // file.
  bool skips(const text::TableRow& row);
  // Why the row that skips() has just kept belongs to no message, or "".
  std::string objection(const text::TableRow& row);

 private:
  // How a column's value compares with the one in the first row of the group.
  struct Evidence {
    std::size_t same = 0, different = 0;  // In rows with the same key.
    std::size_t blank = 0, other = 0;     // In rows without a key.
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
  std::string doubt_;                // About the current row.
  std::vector<Evidence> evidence_;   // By column.
  text::TableRow first_;             // Of the current group. Its line is 0 if there is none.
  std::uint64_t rejected_line_ = 0;  // Of a rejected row since the last row with a key.
};

// Checks that the rows of a decoded group agree in its group_columns. Without that setting, they
// must agree in a customer or supplier that `mapping` takes from only some of them. `mapping` may
// be null. Errors: invalid_argument.
Result<void> check_group(const json::Value& document, const CsvForm& form,
                         const integration::Mapping* mapping);

}  // namespace mainstay::adapters
