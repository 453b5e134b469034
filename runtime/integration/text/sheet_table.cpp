// The part of Table (table.hpp) that reads a workbook's sheet. `form` holds the caller's reading
// options, including the "known" names, which are the columns that it requires or expects. `sheet_`
// holds the row source (`rows`), the rows that were read ahead (`ahead`), and the columns of merged
// notes beside the header (`boxes`). `notes_` lists the table columns that hold only a note,
// judging by the rows up to `notes_end_`.
//
// detect_sheet_layout() finds the header among the first rows in three steps:
//
//   1. likely_header() picks a row, unless the caller has set `header_line`.
//   2. header_around() (header.hpp) combines that row with adjacent header rows, which gives one
//      name for each column of the sheet.
//   3. take_header() makes the named columns the table's columns.
//
// read_sheet() then maps the cells of each row to these columns. Unnamed columns are omitted, so
// the two kinds of index differ. If only B, C and E have names, `sheet_columns` is {1, 2, 4}, and a
// cell in column E becomes field 2.
//
// A SheetRow lists only its non-empty cells, and their number is called the row's width. A cell
// that is merged over several rows appears in each of them, with `is_merged_with_above` in all but
// the first.
#include <algorithm>
#include <numeric>
#include <tuple>

#include <fmt/format.h>

#include "runtime/integration/text/header.hpp"
#include "runtime/integration/text/shape.hpp"
#include "runtime/integration/text/table.hpp"

namespace mainstay::text {

namespace {

using SheetSample = std::deque<SheetRow>;

constexpr std::size_t sheet_rows_sampled = 100;

std::string cell_location(const SheetRow& row, const SheetCell& cell) {
  return fmt::format("cell {}{}", column_letters(cell.column), row.number);
}

Cells texts_of(const SheetRow& row) {
  Cells texts(row.cells.empty() ? 0 : row.cells.back().column + 1);
  for (const SheetCell& cell : row.cells) texts[cell.column] = cell.text;
  return texts;
}

// Returns true if the row precedes the real header. Examples are a title, a line such as "Exported:
// | 3 March" and a row of group names. Such a row has few cells, and a wider table follows it. A
// single wider row is not enough evidence, because it may be data with a remark.
bool is_title_row(const SheetSample& rows, std::size_t at) {
  const std::size_t width = rows[at].cells.size();
  const auto is_wider = [width](const SheetRow& row) { return row.cells.size() > width; };
  const auto below = rows.begin() + static_cast<std::ptrdiff_t>(at) + 1;
  const auto wider = std::find_if(below, rows.end(), is_wider);
  if (wider == rows.end()) return false;
  // A real header can look narrower than the next row, if a note beside the table starts in that
  // row. The next row then has exactly one more cell, which is separated from the header's last
  // column (`edge`) by an empty column. That cell counts as a note if it is merged with the cell
  // below it.
  const std::uint32_t edge = rows[at].cells.back().column;
  const bool is_widened_by_note =
      width > 1 && wider->cells.size() == width + 1 && wider->cells[width - 1].column == edge &&
      wider->cells[width].column > edge + 1 && wider->number == rows[at].number + 1;
  if (is_widened_by_note && wider + 1 != rows.end() &&
      (wider + 1)->cells.back().is_merged_with_above)
    return false;
  // If the wider row is the last row, only a single cell above three or more cells is a title.
  if (wider + 1 == rows.end()) return width == 1 && wider->cells.size() > 2;
  // `wider` is the first following row with more cells than this one. More than half of the rows
  // from there on must have more cells too.
  if (std::count_if(wider, rows.end(), is_wider) * 2 <= rows.end() - wider) return false;
  const bool has_number = std::any_of(wider->cells.begin(), wider->cells.end(),
                                      [](const SheetCell& cell) { return cell.is_number; });
  // A row with several cells is a title only if the wider row could be a header, which has no
  // numbers.
  return width == 1 || (!has_number && (width == 2 || 2 * width <= wider->cells.size()));
}

// Returns true if `lower` is a further row of the header. A heading that is merged with the cell
// below indicates this, but a merged note beside the table does not.
bool continues_header(const SheetRow& upper, const SheetRow& lower, const TableForm& form) {
  const auto is_tall = [](const SheetCell& cell) { return cell.is_merged_with_above; };
  const auto is_listed = [&form](const SheetCell& cell) { return is_known(cell.text, form); };
  const auto is_number = [](const SheetCell& cell) { return cell.is_number; };
  const std::vector<SheetCell>& cells = lower.cells;
  if (std::none_of(cells.begin(), cells.end(), is_tall)) return false;
  if (std::any_of(cells.begin(), cells.end(), is_listed)) return true;
  if (std::any_of(upper.cells.begin(), upper.cells.end(), is_listed)) return false;
  // Neither row has a column name that the caller requires or expects. A vertically merged cell
  // then counts only if the next column on its right is filled too.
  for (std::size_t i = 0; i + 1 < cells.size(); ++i)
    if (is_tall(cells[i]) && cells[i + 1].column == cells[i].column + 1) return true;
  return cells.size() > upper.cells.size() && std::none_of(cells.begin(), cells.end(), is_number);
}

// Returns the index of the first row with the most required and expected names. In a tie, a row
// that is not a title wins. If the header continues in the following rows, returns its last row.
std::size_t likely_header(const SheetSample& rows, const TableForm& form) {
  std::size_t best = 0;
  std::tuple<std::size_t, std::size_t, bool> best_rank;
  for (std::size_t at = 0; at < rows.size(); ++at) {
    const Cells texts = texts_of(rows[at]);
    const std::tuple rank{count_found(texts, form.required), count_found(texts, form.expected),
                          !is_title_row(rows, at)};
    if (rank <= best_rank) continue;
    best = at;
    best_rank = rank;
  }
  while (best + 1 < rows.size() && continues_header(rows[best], rows[best + 1], form)) ++best;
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

// Fails with `not_found` if there is no header, and with `precondition_failed` if the header lacks
// a required column.
Result<Table> Table::open_sheet(SheetRows rows, TableForm form) {
  if (form.separator == '\0') form.separator = ',';
  Table table{Source::of(std::string{}), std::move(form)};
  table.sheet_ = Sheet{std::move(rows)};
  TRY(table.detect_sheet_layout());
  return table;
}

// Finds the header among the first rows and sets the table's columns. The sampled rows below the
// header stay in `ahead`, where read_sheet() finds them.
Result<void> Table::detect_sheet_layout() {
  if (!form_.columns.empty()) {
    sheet_->sheet_columns.resize(form_.columns.size());
    std::iota(sheet_->sheet_columns.begin(), sheet_->sheet_columns.end(), 0U);
    return {};
  }
  SheetSample& rows = sheet_->ahead;
  while (rows.size() < sheet_rows_sampled) {
    TRY_ASSIGN(auto row, sheet_->rows());
    if (!row) break;
    // The two rows above the header are kept, because they may name its column groups.
    if (row->number + 2 >= form_.header_line) rows.push_back(*std::move(row));
  }
  if (rows.empty() || rows.back().number < form_.header_line)
    return fail(Errc::not_found,
                form_.header_line == 0
                    ? "there is no header row with column names"
                    : fmt::format("there is no row {} to use as the header", form_.header_line));
  std::size_t at = form_.header_line == 0 ? likely_header(rows, form_) : 0;
  while (rows[at].number < form_.header_line) ++at;
  std::vector<Cells> cells(rows.size());
  std::transform(rows.begin(), rows.end(), cells.begin(), texts_of);
  Header header = header_around(cells, at, form_);
  // A cell that is merged from the header down into the data is a note, and not a column name.
  if (form_.header_line == 0 && header.last + 1 < rows.size())
    for (const SheetCell& cell : rows[header.last + 1].cells) {
      if (!cell.is_merged_with_above || cell.column >= header.names.size()) continue;
      sheet_->boxes.push_back(cell.column);
      header.names[cell.column].clear();
    }
  TRY(take_header(rows[header.last], header.names));
  for (const std::size_t note : note_columns(cells, header, form_))
    if (const auto sheet_column = column(header.names[note])) notes_.push_back(*sheet_column);
  // The title and header rows are kept, so that their repeats on later pages can be recognized.
  for (std::size_t i = 0; i <= header.last; ++i) {
    Cells& top = top_rows_.emplace_back();
    for (const std::uint32_t sheet_column : sheet_->sheet_columns)
      top.push_back(sheet_column < cells[i].size() ? cells[i][sheet_column] : "");
  }
  notes_end_ = rows.back().number;
  rows.erase(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(header.last) + 1);
  return {};
}

// Makes each non-empty name in `by_column` a column of the table, and validates the header.
Result<void> Table::take_header(const SheetRow& header, const std::vector<std::string>& by_column) {
  header_line_ = header.number;
  std::vector<std::string>& names = form_.columns;
  std::string fault;
  for (std::uint32_t sheet_column = 0; sheet_column < by_column.size(); ++sheet_column) {
    const std::string& name = by_column[sheet_column];
    if (name.empty()) continue;
    if (fault.empty() && std::find(names.begin(), names.end(), name) != names.end())
      fault = fmt::format(
          "cell {}{} repeats the column name '{}'. Give each column a unique name. If the header "
          "has two levels, refer to such a column by both names, as in 'Closing Qty'",
          column_letters(sheet_column), header.number, name);
    names.push_back(name);
    sheet_->sheet_columns.push_back(sheet_column);
  }
  for (const SheetCell& cell : header.cells)
    if (fault.empty() && !cell.fault.empty() && !ignores_nameless(false))
      fault = cell_location(header, cell) + " " + cell.fault;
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

// Reads the next row of the sheet, and puts each cell into the field of its column.
Result<std::optional<TableRow>> Table::read_sheet() {
  std::optional<SheetRow> cells;
  if (sheet_->ahead.empty()) {
    TRY_ASSIGN(cells, sheet_->rows());
    if (!cells) return std::optional<TableRow>{};
  } else {
    cells = std::move(sheet_->ahead.front());
    sheet_->ahead.pop_front();
  }
  const std::vector<std::uint32_t>& sheet_columns = sheet_->sheet_columns;
  TableRow row{cells->number, std::vector<std::string>(sheet_columns.size())};
  row.is_number.resize(sheet_columns.size());
  row.displays.resize(sheet_columns.size());
  row.is_hidden = cells->is_hidden;
  for (SheetCell& cell : cells->cells) {
    const auto sheet_column =
        std::lower_bound(sheet_columns.begin(), sheet_columns.end(), cell.column);
    const bool has_name = sheet_column != sheet_columns.end() && *sheet_column == cell.column;
    // Skip the merged notes that detect_sheet_layout() has found beside the header.
    if (cell.is_merged_with_above &&
        std::binary_search(sheet_->boxes.begin(), sheet_->boxes.end(), cell.column))
      continue;
    if (!has_name && cell.fault.empty())
      cell.fault = fmt::format(
          "contains '{}', but its column has no name{}. Name the column or clear the cell",
          cell.text, header_line_ == 0 ? "" : fmt::format(" in row {}", header_line_));
    const auto at = static_cast<std::size_t>(sheet_column - sheet_columns.begin());
    // A fault in an unused or unnamed column may be ignored, and then goes to `ignored_fault`.
    // `is_apart` is true if an empty column lies between the cell and the table.
    if (!cell.fault.empty()) {
      const bool is_apart = !sheet_columns.empty() && (cell.column > sheet_columns.back() + 1 ||
                                                       cell.column + 1 < sheet_columns.front());
      const bool is_ignored =
          has_name ? is_unused(form_.columns[at], form_) : ignores_nameless(is_apart);
      std::string& fault = is_ignored ? row.ignored_fault : row.fault;
      if (row.fault.empty() && fault.empty())
        fault = fmt::format("line {}: {} {}", row.line, cell_location(*cells, cell), cell.fault);
      if (is_ignored && has_name) row.ignored.push_back(at);
      // The fault is ignored because the caller has not listed this column. The file adapter's
      // mapping may still read the column, so the cell gets the text "#VALUE!", which that adapter
      // rejects.
      if (is_ignored) cell.text = "#VALUE!";
    }
    if (!has_name) continue;
    row.fields[at] = std::move(cell.text);
    row.is_number[at] = cell.is_number;
    row.displays[at] = std::move(cell.display);
    if (cell.is_merged_with_above) row.merged.push_back(at);
    if (cell.is_date) row.dates.push_back(at);
    if (cell.hides_time) row.hidden_times.push_back(at);
  }
  if (form_.keep_text) row.text = table_line(row.fields, form_.separator, "", form_.quote);
  return std::optional<TableRow>{std::move(row)};
}

}  // namespace mainstay::text
