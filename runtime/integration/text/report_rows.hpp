// Distinguishes a table's records from the subtotals and signature lines that a printed report
// adds. A label alone is not enough, because a product can be called "Care Total". The code does no
// I/O.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/text/table.hpp"

namespace mainstay::text {

// The result for one row. At most one field is set, and none for an ordinary record. For example,
// after the records "A1 | bolt | 10" and "A2 | nut | 20":
//
//   Subtotal |   | 30   is_skipped
//   Subtotal |   | 31   doubt, because the label says total but the amount is not the sum
struct RowVerdict {
  bool is_skipped = false;  // True if the row is certainly not a record.
  // Not empty if the row may be either a record or a total or signature line. The text gives the
  // reason for the user, such as "looks like a row of totals …". The caller decides what to do.
  std::string doubt = {};
};

// Classifies the rows of one table. It keeps running sums of the records, so that it can recognize
// a row whose amounts are the sums of the records above it.
class ReportRows {
 public:
  // If `has_groups` is true, a row that starts with empty fields may continue the record above it.
  explicit ReportRows(std::size_t columns, bool has_groups = false);

  // Call this with every row, in the order of the file.
  RowVerdict judge(const TableRow& row);

 private:
  using Fields = std::vector<std::string>;
  struct Sums {
    std::uint64_t records = 0;
    // Each column has two sums, one for amounts read with a decimal point and one for a decimal
    // comma.
    std::vector<std::array<double, 2>> columns;

    void add(const Fields& fields);
  };

  // Decides whether a row with amounts is a total. `label` is the only column whose text differs
  // from the record above.
  RowVerdict judge_totals(const Fields& fields, std::size_t label) const;
  // `is_set_apart` is true if an empty line precedes the row.
  RowVerdict judge_signature(const Fields& fields, bool is_set_apart) const;
  // Returns how many records above add up to the row's amounts, or 0.
  std::uint64_t records_summed(const Fields& fields) const;
  // Returns true if `name`, such as "a" from "Subtotal A", matches a field of the record above.
  bool names_group(std::string_view name) const;
  // Returns true if the field is clearly the label of a total.
  bool names_subtotal(const std::string& field) const;
  // Returns true if the row lacks a field that every earlier record has.
  bool has_gap(const Fields& fields) const;
  // These two functions update the running sums and `starts_` after a row has been judged.
  void add_record(Fields fields);
  void add_start(const Sums& start);

  bool has_groups_;
  // `sums_` is a running total, and `starts_` holds earlier values of it. A total in the file is
  // correct if it equals `sums_` minus one of `starts_`. For example:
  //
  //   row           sums_   starts_
  //   10            10      0
  //   20            30      0
  //   Subtotal 30   30      0, 30       matches 30 - 0
  //   5             35      0, 30
  //   Subtotal 5    35      0, 30, 35   matches 35 - 30
  //   Total 35      35                  matches 35 - 0
  Sums sums_;  // The sums of all records so far.
  // The earlier values of `sums_` at each point where a total's range may start. Such a point is
  // the header or a recent row of totals.
  std::deque<Sums> starts_;
  Fields previous_;  // The last non-empty value of each column among the records so far.
  // True for each column that was empty in some record.
  std::vector<bool> was_empty_;
  // The last line of the previous row.
  std::uint64_t line_ = 0;
  // True once a row was skipped as a total or as a closing row. A closing row has a single filled
  // field, with an end mark ("blank below") or a bare label such as "Grand total".
  bool has_subtotals_ = false;
};

}  // namespace mainstay::text
