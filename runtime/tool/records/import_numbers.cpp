#include "runtime/tool/records/import_numbers.hpp"

#include <utility>

#include <fmt/format.h>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/mapping/signs.hpp"
#include "runtime/integration/text/table.hpp"

namespace mainstay::tool {

namespace {

// Reads the cell with the decimal mark `mark`. The other mark then separates thousands, unless the
// cell has a space or an apostrophe, which can have no other purpose.
Result<std::string> number_with_mark(const std::string& cell, char mark) {
  const std::string signs = integration::plain_signs(cell);
  const std::size_t group = signs.find_first_of(" '");
  const char other = mark == '.' ? ',' : '.';
  return integration::plain_number(cell, {mark, group == signs.npos ? other : signs[group]});
}

}  // namespace

void DecimalMarks::learn(const std::string& column, const std::string& cell) {
  if (cell.find_first_of(".,") == cell.npos) return;
  const bool point = number_with_mark(cell, '.').has_value();
  const bool comma = number_with_mark(cell, ',').has_value();
  if (point != comma) (point ? shown_[column].point : shown_[column].comma) = true;
}

Result<std::string> DecimalMarks::number_of(const std::string& column, const std::string& cell,
                                            bool is_quantity) {
  auto point = number_with_mark(cell, '.'), comma = number_with_mark(cell, ',');
  // Programs write a measured value as 1.5e+06. A spreadsheet writes 1.5E+06 when it drops digits.
  if (!point && json::is_number(cell) && declared_ != "comma")
    return text::is_cut_number(cell) ? point : Result<std::string>{cell};
  if (!declared_.empty()) {
    if (const auto& number = declared_ == "comma" ? comma : point) return number;
    return fail(Errc::invalid_argument, "is not a number with a decimal " + declared_);
  }
  if (!point && !comma)
    return fail(Errc::invalid_argument,
                is_quantity ? "is not a valid number" : "is not a valid number or JSON value");
  if (point && comma && *point == *comma) return point;
  if (!point || !comma) {
    // Only a pipe gets here with another mark, because the survey has seen just its first rows.
    if (const auto chosen = chosen_.find(column);
        chosen != chosen_.end() && chosen->second != (point ? '.' : ','))
      return fail(Errc::invalid_argument,
                  "shows that earlier numbers of the column were read with the wrong decimal "
                  "mark. Import all lines again with --decimal point or --decimal comma");
    (point ? shown_[column].point : shown_[column].comma) = true;
    return point ? point : comma;
  }
  if (survey_) std::exchange(survey_, nullptr)(*this);
  const Shown shown = shown_[column];
  const bool has_point =
      shown.point != shown.comma ? shown.point : !cell.contains(',') && has_only_points();
  if (!has_point && shown.point == shown.comma)
    return fail(
        Errc::invalid_argument,
        fmt::format("may be {} or {}. Use --decimal point or --decimal comma", *point, *comma));
  chosen_[column] = has_point ? '.' : ',';
  return has_point ? point : comma;
}

bool DecimalMarks::has_only_points() const {
  bool has_point = separator_ == ',';
  for (const auto& [column, shown] : shown_) {
    if (shown.comma) return false;
    has_point = has_point || shown.point;
  }
  return has_point;
}

}  // namespace mainstay::tool
