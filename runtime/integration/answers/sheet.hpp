// Writes JSON rows as CSV that a spreadsheet program opens without altering the values. This code
// does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::answers {

// Turns {"a":{"b":1}} into {"a.b":1}. Arrays are left unchanged. A name that contains a dot is put
// in brackets, to distinguish it from a nested field.
json::Value flattened(const json::Value& value);

// Formats the cells of one column. Text that a spreadsheet would convert or evaluate is prefixed
// with an apostrophe. Formulas silently skip such text cells, so either all numbers in a column get
// the apostrophe, or none does.
class SheetColumn {
 public:
  explicit SheetColumn(std::string_view title);

  // Inspects one value. Call it for every value of the column before the first call of cell().
  void learn(const json::Value& value);
  std::string cell(const json::Value& value) const;

  // These two functions split cell() for a writer that reads its values only once. draft() formats
  // the value at once. finished() adds the apostrophe to a number if the column turns out to need
  // it, and must be called after learn() has seen all values.
  std::string draft(const json::Value& value) const;
  std::string finished(std::string draft) const;

 private:
  // Returns whether a spreadsheet may treat the numeric value as a number without altering it.
  bool can_be_number(const json::Value& value) const;

  // Whether the column's title names an amount or date field, or a code field such as "lot".
  bool has_amounts_or_dates_, has_codes_;
  // True if all numbers in the column get an apostrophe.
  bool protects_numbers_ = false;
};

// Returns one line of CSV without the line end. Cells are also quoted if they contain another
// separator that spreadsheets accept, such as a semicolon or a tab.
std::string sheet_line(const std::vector<std::string>& cells);

// Collects JSON rows, and returns them as one CSV file.
class Sheet {
 public:
  // Fields that are not in `columns` are appended as further columns.
  explicit Sheet(const std::vector<std::string>& columns = {});

  void add(const json::Value& row);
  // Returns the approximate size of the rows in the file.
  std::size_t bytes() const { return drafts_.size() + widths_.size() * (titles_.size() + 1); }
  // Returns the CSV file. Each of the `notes` is appended as a row at the end.
  std::string file(const std::vector<std::string>& notes) const;

 private:
  std::size_t column_of(const std::string& name);

  std::map<std::string, std::size_t> columns_;
  std::vector<std::string> titles_;
  std::vector<SheetColumn> kinds_;
  std::string drafts_;  // All cells, without separators.
  // The size of each cell, and the number of cells per row.
  std::vector<std::uint32_t> sizes_, widths_;
};

}  // namespace mainstay::answers
