// Reads the parts of a workbook that all sheets share. A "part" is a file in the workbook's ZIP
// archive. The shared parts are the list of sheets, the number formats and the shared strings
// (ECMA-376 part 1, chapter 18). Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/workbook/cell_value.hpp"
#include "runtime/integration/workbook/package.hpp"
#include "runtime/integration/workbook/spool.hpp"

namespace mainstay::workbook {

// The limit for the text of one row. Excel allows 32,767 characters in a cell, but other programs
// write more.
inline constexpr std::size_t row_text_bytes_max = 1U << 20;

// Tracks whether the XML parser is inside the text of a string element, which may consist of
// several runs. Phonetic hints are not part of the text.
class RichText {
 public:
  void start(std::string_view element);
  void end(std::string_view element);
  bool is_in_text() const { return is_in_text_ && !is_phonetic_; }

 private:
  bool is_in_text_ = false;
  bool is_phonetic_ = false;
};

// The workbook's table of strings, to which cells refer by index. It spills to temporary files,
// because it can be too large for memory.
class SharedStrings {
 public:
  Result<void> add(std::string_view text);
  // Fails with `invalid_argument` if there is no such string, or with `io_error`.
  Result<std::string> at(std::uint64_t index);

 private:
  Spool texts_;
  Spool extents_;  // The offset and the size of each text.
};

struct SheetEntry {
  std::string name;
  // The name of the sheet's XML file in the archive.
  std::string part;
  bool is_hidden = false;
};

struct SharedParts {
  std::shared_ptr<Package> package;
  std::uint64_t unpacked_bytes_max = 0;
  // The worksheets in the order of their tabs, without charts and macro sheets.
  std::vector<SheetEntry> sheets;
  // True if dates are counted from 1904 instead of 1900.
  bool is_1904 = false;
  // True if the file requests a recalculation of all formulas on load. A stored result of 0 may
  // then be a placeholder.
  bool needs_calculation = false;
  std::vector<NumberFormat> formats;  // The number formats, indexed by cell style.
  SharedStrings strings;

  // Opens the workbook and reads its shared parts. Fails with the errors of Package.
  static Result<std::shared_ptr<SharedParts>> read(Bytes bytes, std::uint64_t unpacked_bytes_max);
};

}  // namespace mainstay::workbook
