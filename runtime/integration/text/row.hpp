// Parses one row of a CSV text. This header is internal to runtime/integration/text, and does no
// I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mainstay::text {

struct RowForm {
  char separator = ',';
  char quote = '"';  // '\0' disables quoting.
  bool keep_spaces = false;
};

struct ScannedRow {
  std::vector<std::string> fields;
  std::size_t end = 0;      // The offset after the row's line end.
  std::uint64_t lines = 0;  // The number of line ends before `end`.
  // Describes invalid quoting, if there is any. Only the row's first line is consumed in that case.
  std::string fault = {};
};

// Parses the first row of `text`. `ended` is true if no more text follows. Returns nullopt if the
// row is incomplete and more text is needed. REQUIRES: the text is not empty.
std::optional<ScannedRow> scan_row(std::string_view text, bool ended, const RowForm& form);

// Returns true if all fields are empty.
bool is_empty(const std::vector<std::string>& fields);

}  // namespace mainstay::text
