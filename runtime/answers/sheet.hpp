// Writes JSON rows as CSV that a spreadsheet opens correctly. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::answers {

// Turns {"a":{"b":1}} into {"a.b":1}. Arrays stay whole. A name that contains a dot is put in
// brackets, so that it differs from a nested field.
json::Value flattened(const json::Value& value);

// Text that a spreadsheet would convert or run gets an apostrophe. Formulas skip such cells without
// a warning, so either all numbers of a column get one, or none does.
class SheetColumn {
 public:
  explicit SheetColumn(std::string_view title);

  // Call it for all values before the first cell().
  void learn(const json::Value& value);
  std::string cell(const json::Value& value) const;

  // The two halves of cell(), for a writer that reads its values only once.
  std::string draft(const json::Value& value) const;
  std::string finished(std::string draft) const;

 private:
  bool can_be_number(const json::Value& value) const;

  bool has_amounts_or_dates_, has_codes_;
  bool protects_numbers_ = false;
};

// A line of CSV without its end. It also quotes the other separators that spreadsheets accept.
std::string sheet_line(const std::vector<std::string>& cells);

class Sheet {
 public:
  // Fields that are not among `columns` get further columns.
  explicit Sheet(const std::vector<std::string>& columns = {});

  void add(const json::Value& row);
  // About the size of the rows in the file.
  std::size_t bytes() const { return drafts_.size() + widths_.size() * (titles_.size() + 1); }
  // Each note becomes a final row.
  std::string file(const std::vector<std::string>& notes) const;

 private:
  std::size_t column_of(const std::string& name);

  std::map<std::string, std::size_t> columns_;
  std::vector<std::string> titles_;
  std::vector<SheetColumn> kinds_;
  std::string drafts_;                         // All cells, without separators.
  std::vector<std::uint32_t> sizes_, widths_;  // The bytes of each cell, and the cells of each row.
};

}  // namespace mainstay::answers
