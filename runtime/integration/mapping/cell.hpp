// The one set of rules by which a cell of a table becomes the value of a field. The mapping rule
// $cell, and thus each column table, and `mainstay import` all use it. A cell with two possible
// meanings is rejected, unless the style declares which one applies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/mapping/dates.hpp"

namespace mainstay::integration {

enum class CellType : std::uint8_t {
  any,       // The cell as it is.
  text,      // A string.
  code,      // A trimmed string. A number that a spreadsheet has shortened is rejected.
  unit,      // Like `code`. A column table also translates it with [units].
  decimal,   // A number, written as a JSON string, as quantities are.
  number,    // A JSON number.
  integer,   // A JSON number without a fraction.
  boolean,   // true or false.
  date,      // 2026-01-31.
  time,      // RFC 3339 in UTC.
  sequence,  // A whole number or a time, which orders the versions of a record.
  json,      // The value that the cell's text spells in JSON.
};
std::string_view to_string(CellType type);
// Returns whether a cell of this type can be a number, so that the decimal mark matters.
constexpr bool is_numeric(CellType type) {
  return type == CellType::decimal || type == CellType::number || type == CellType::integer ||
         type == CellType::json;
}
// Errors: invalid_argument, with the valid names.
Result<CellType> cell_type_named(std::string_view name);

// What the user has declared about the cells of an external system. Each text may be empty.
struct CellStyle {
  std::string decimal = {};      // "point" or "comma".
  std::string date_format = {};  // A pattern such as "%d/%m/%Y" (date_pattern.hpp).
  std::string time_zone = {};
  // Whether a local time that a clock change repeats or skips has the offset from before it.
  bool assume_old_offset = false;
};

// Returns whether two names mean the same column. Only the case of ASCII letters may differ.
bool is_same_column(std::string_view a, std::string_view b);

// It is immutable and thread-safe.
class CellReader {
 public:
  // Errors: invalid_argument. The message starts with the name of the invalid setting.
  static Result<CellReader> make(const CellStyle& style);

  // Returns no value for null and for an empty cell. Spaces count only for `any` and `text`. A JSON
  // number, such as a number cell of a workbook, is never ambiguous. Sets `is_guess` as date_text()
  // does. Errors: invalid_argument. The message starts with the cell, as in "'1.200' may be …".
  Result<std::optional<json::Value>> read(const json::Value& cell, CellType type,
                                          bool* is_guess = nullptr) const;

 private:
  Result<json::Value> converted(std::string_view text, bool is_number, CellType type,
                                bool* is_guess) const;
  Result<std::string> number_in(std::string_view text) const;
  Result<DateParts> day_in(std::string_view day) const;
  Result<DateParts> moment_in(std::string_view text) const;
  Result<std::string> date_in(std::string_view text, bool wants_time, bool* is_guess) const;

  char point_ = '\0';  // The declared decimal mark, or '\0'.
  std::optional<DatePattern> pattern_;
  DateForm to_date_, to_time_;
  bool assumes_old_offset_ = false;
};

}  // namespace mainstay::integration
