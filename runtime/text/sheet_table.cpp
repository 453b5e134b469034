// The part of Table that reads the rows of a sheet: it finds the header and lines up the cells.
#include <algorithm>
#include <numeric>
#include <tuple>

#include <fmt/format.h>

#include "runtime/text/shape.hpp"
#include "runtime/text/table.hpp"

namespace mainstay::text {

namespace {

using SheetSample = std::deque<SheetRow>;

constexpr std::size_t sheet_rows_looked_at = 100;

std::string cell_place(const SheetRow& row, const SheetCell& cell) {
  return fmt::format("cell {}{}", column_letters(cell.column), row.number);
}

std::size_t names_found(const SheetRow& row, const std::vector<std::string>& names) {
  std::vector<std::string> texts;
  texts.reserve(row.cells.size());
  for (const SheetCell& cell : row.cells) texts.push_back(cell.text);
  return static_cast<std::size_t>(std::count_if(
      names.begin(), names.end(), [&](const auto& name) { return column_of(texts, name); }));
}

// A title, a line such as "Exported: | 3 March" and a row of group names have few cells, and a
// wider table follows them. One wide row proves nothing, because it may be data with a remark.
bool is_title_row(const SheetSample& rows, std::size_t at) {
  const std::size_t width = rows[at].cells.size();
  const auto is_wider = [width](const SheetRow& row) { return row.cells.size() > width; };
  const auto below = rows.begin() + static_cast<std::ptrdiff_t>(at) + 1;
  const auto wider = std::find_if(below, rows.end(), is_wider);
  if (wider == rows.end()) return false;
  if (wider + 1 == rows.end()) return width == 1 && wider->cells.size() > 2;
  if (std::count_if(wider, rows.end(), is_wider) * 2 <= rows.end() - wider) return false;
  const bool has_number = std::any_of(wider->cells.begin(), wider->cells.end(),
                                      [](const SheetCell& cell) { return cell.is_number; });
  return width == 1 || (!has_number && (width == 2 || 2 * width <= wider->cells.size()));
}

// The first row that has most of the known names. Among equals, a title comes last.
std::size_t likely_header(const SheetSample& rows, const TableForm& form) {
  std::size_t best = 0;
  std::tuple<std::size_t, std::size_t, bool> best_rank;
  for (std::size_t at = 0; at < rows.size(); ++at) {
    const std::tuple rank{names_found(rows[at], form.required),
                          names_found(rows[at], form.expected), !is_title_row(rows, at)};
    if (rank <= best_rank) continue;
    best = at;
    best_rank = rank;
  }
  // If a header has two levels, the names of the columns are on the lower one.
  const auto continues = [](const SheetRow& row) {
    return std::any_of(row.cells.begin(), row.cells.end(),
                       [](const SheetCell& cell) { return cell.is_merged_with_above; });
  };
  while (best + 1 < rows.size() && continues(rows[best + 1])) ++best;
  return best;
}

}  // namespace

std::string column_letters(std::uint32_t column) {
  constexpr std::uint32_t letters = 26;
  std::string name;
  for (std::uint32_t rest = column + 1; rest != 0; rest = (rest - 1) / letters)
    name.insert(name.begin(), static_cast<char>('A' + (rest - 1) % letters));
  return name;
}

// Fails with not_found if there is no header, and with precondition_failed if it lacks a column.
Result<Table> Table::open_sheet(SheetRows rows, TableForm form) {
  if (form.separator == '\0') form.separator = ',';
  Table table{Source::of(std::string{}), std::move(form)};
  table.sheet_ = Sheet{std::move(rows)};
  TRY(table.look_at_sheet());
  return table;
}

Result<void> Table::look_at_sheet() {
  if (!form_.columns.empty()) {
    sheet_->places.resize(form_.columns.size());
    std::iota(sheet_->places.begin(), sheet_->places.end(), 0U);
    return {};
  }
  SheetSample& rows = sheet_->ahead;
  while (rows.size() < sheet_rows_looked_at) {
    TRY_ASSIGN(auto row, sheet_->rows());
    if (!row) break;
    if (row->number >= form_.header_line) rows.push_back(*std::move(row));
  }
  if (rows.empty())
    return fail(Errc::not_found,
                form_.header_line == 0
                    ? "there is no header row with column names"
                    : fmt::format("there is no row {} to use as the header", form_.header_line));
  const std::size_t header = form_.header_line == 0 ? likely_header(rows, form_) : 0;
  TRY(take_header(rows[header]));
  rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(header) + 1);
  return {};
}

Result<void> Table::take_header(const SheetRow& header) {
  header_line_ = header.number;
  std::vector<std::string>& names = form_.columns;
  std::string fault;
  for (const SheetCell& cell : header.cells) {
    if (fault.empty() && !cell.fault.empty()) fault = cell_place(header, cell) + " " + cell.fault;
    if (fault.empty() && std::find(names.begin(), names.end(), cell.text) != names.end())
      fault = fmt::format("{} repeats the column name '{}'. Give each column a unique name",
                          cell_place(header, cell), cell.text);
    names.push_back(cell.text);
    sheet_->places.push_back(cell.column);
  }
  for (const std::string& name : form_.required)
    if (!column(name))
      return fail(
          Errc::precondition_failed,
          fmt::format("there is no column '{}'. The header in row {} has {}{}", name, header.number,
                      quoted_names(names), fault.empty() ? "" : ", and " + fault));
  if (!fault.empty()) return fail(Errc::invalid_argument, fault);
  if (form_.keep_text) header_text_ = table_line(names, form_.separator, "", form_.quote);
  return {};
}

Result<std::optional<TableRow>> Table::read_sheet() {
  std::optional<SheetRow> cells;
  if (sheet_->ahead.empty()) {
    TRY_ASSIGN(cells, sheet_->rows());
    if (!cells) return std::optional<TableRow>{};
  } else {
    cells = std::move(sheet_->ahead.front());
    sheet_->ahead.pop_front();
  }
  const std::vector<std::uint32_t>& places = sheet_->places;
  TableRow row{cells->number, std::vector<std::string>(places.size())};
  row.is_number.resize(places.size());
  for (SheetCell& cell : cells->cells) {
    const auto place = std::lower_bound(places.begin(), places.end(), cell.column);
    const bool has_name = place != places.end() && *place == cell.column;
    if (!has_name && cell.fault.empty())
      cell.fault = fmt::format(
          "contains '{}', but its column has no name{}. Name the column or clear the cell",
          cell.text, header_line_ == 0 ? "" : fmt::format(" in row {}", header_line_));
    if (row.fault.empty() && !cell.fault.empty())
      row.fault = fmt::format("line {}: {} {}", row.line, cell_place(*cells, cell), cell.fault);
    if (!has_name) continue;
    const auto at = static_cast<std::size_t>(place - places.begin());
    row.fields[at] = std::move(cell.text);
    row.is_number[at] = cell.is_number;
  }
  if (form_.keep_text) row.text = table_line(row.fields, form_.separator, "", form_.quote);
  return std::optional<TableRow>{std::move(row)};
}

}  // namespace mainstay::text
