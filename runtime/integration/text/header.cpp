// The layout of a header is inferred from the text of its cells. `form` (TableForm, table.hpp)
// supplies three hints: the `required` and `expected` column names, which together are the "known"
// names, and `header_line`, which is 0 unless the user has fixed the header's row. column_of()
// looks up a name, ignoring case and spacing.
//
// header_around() starts from one row. It adds the row below if has_lower_level() finds that this
// row holds names too. It then adds rows above if they improve the names. A header has at most
// three rows.
#include "runtime/integration/text/header.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/text/shape.hpp"

namespace mainstay::text {

namespace {

constexpr std::size_t header_levels_max = 3;

std::string cell_at(const Cells& row, std::size_t column) {
  return column < row.size() ? row[column] : "";
}

// Returns true if the cell looks like a number, a date or a time, which indicates data.
bool is_figure(const std::string& cell) {
  return !cell.empty() && cell.find_first_not_of("0123456789.,:-/+% ") == std::string::npos;
}

bool has_figure(const Cells& row) {
  return std::any_of(row.begin(), row.end(), is_figure);
}

bool has_colon(const std::string& cell) {
  return cell.find(':') != std::string::npos || cell.find("：") != std::string::npos;
}

std::vector<std::size_t> repeated_columns(const Cells& names) {
  std::unordered_map<std::string_view, std::size_t> counts;
  for (const std::string& name : names) ++counts[name];
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < names.size(); ++i)
    if (!names[i].empty() && counts[names[i]] > 1) columns.push_back(i);
  return columns;
}

std::size_t count_known(const Cells& names, const TableForm& form) {
  return count_found(names, form.required) + count_found(names, form.expected);
}

// Merges two header rows into one. The upper row has the name of each column group above the
// group's first column. A lower name gets its group's name as a prefix only if it is not unique:
//
//   upper   Item | Opening     |       | Closing     |
//   lower        | Qty         | Price | Qty         | Value
//   result  Item | Opening Qty | Price | Closing Qty | Value
Cells joined_levels(const Cells& upper, Cells lower) {
  lower.resize(std::max(lower.size(), upper.size()));
  Cells groups(lower.size());
  for (std::size_t i = 0; i < lower.size(); ++i) {
    groups[i] = cell_at(upper, i);
    // A heading with no other name below it becomes the column's name, and is not a group.
    // Otherwise, an empty upper cell continues the group on its left.
    if (lower[i].empty() || lower[i] == groups[i])
      lower[i] = std::exchange(groups[i], {});
    else if (groups[i].empty() && i > 0)
      groups[i] = groups[i - 1];
  }
  for (const std::size_t i : repeated_columns(lower))
    if (!groups[i].empty() && !has_colon(groups[i])) lower[i].insert(0, groups[i] + " ");
  return lower;
}

// Returns true if the row after `rows[at]` is a second level of the header. A data row must never
// be mistaken for a header row, so this requires positive evidence.
bool has_lower_level(const std::vector<Cells>& rows, std::size_t at, const TableForm& form) {
  if (at + 1 == rows.size() || has_figure(rows[at + 1])) return false;
  const Cells &upper = rows[at], &lower = rows[at + 1];
  // Returns true if column `i` belongs to the same group as the column on its left.
  const auto continues_group = [&](std::size_t i) {
    return i > 0 && !cell_at(lower, i).empty() && !lower[i - 1].empty() &&
           (cell_at(upper, i).empty() || upper[i] == upper[i - 1]);
  };
  // Each upper heading is counted as one of three kinds:
  //
  //   `groups`: It spans several lower cells.
  //   `spanning_both_rows`: The cell below it is empty or equal, so the heading spans both rows.
  //   `above_single_cell`: It has one different cell below it, as it would above a data row.
  std::size_t groups = 0, spanning_both_rows = 0, above_single_cell = 0;
  for (std::size_t i = 0; i < upper.size(); ++i) {
    if (upper[i].empty() || continues_group(i)) continue;
    const bool is_tall = cell_at(lower, i).empty() || lower[i] == upper[i];
    ++(is_tall ? spanning_both_rows : continues_group(i + 1) ? groups : above_single_cell);
  }
  const bool repeats = !repeated_columns(lower).empty();
  if (groups == 0 && !repeats) return false;
  // The strongest evidence is the number of known names. If merging the rows changes that number,
  // the variant with more of them wins. Otherwise, the lower row belongs to the header in two
  // cases:
  //
  //   - It repeats names below several groups. If some heading stands above a single cell, another
  //     heading must also span both rows, and the next row must have figures.
  //   - Every heading is a group or spans both rows, both kinds occur, and the next row has figures.
  const std::size_t known = count_known(upper, form);
  const std::size_t known_below = count_known(joined_levels(upper, lower), form);
  if (known_below != known) return known_below > known;
  const bool figures_follow = at + 2 < rows.size() && has_figure(rows[at + 2]);
  if (repeats && groups > 1)
    return above_single_cell == 0 || (spanning_both_rows != 0 && figures_follow);
  return groups != 0 && above_single_cell == 0 && spanning_both_rows != 0 && figures_follow;
}

// A sentence has at least three spaces, or at least eight characters of three or more bytes. The
// second test is for Chinese, which has no spaces.
bool is_sentence(const std::string& cell) {
  const auto wide = std::count_if(cell.begin(), cell.end(),
                                  [](char c) { return static_cast<unsigned char>(c) >= 0xE0; });
  return wide >= 8 || std::count(cell.begin(), cell.end(), ' ') >= 3;
}

// Returns true if the cell starts a note, such as "Note: …", or is a complete sentence.
bool introduces_note(const std::string& cell) {
  const std::string small = lower(cell);
  for (const char* word : {"note", "instruction", "hinweis", "注", "说明", "填表说明", "填写说明"})
    if (small.starts_with(word) && has_colon(cell)) return true;
  return is_sentence(cell) && (cell.ends_with('.') || cell.ends_with("。"));
}

}  // namespace

std::size_t count_found(const Cells& names, const std::vector<std::string>& wanted) {
  return static_cast<std::size_t>(std::count_if(
      wanted.begin(), wanted.end(), [&](const auto& name) { return column_of(names, name); }));
}

bool is_known(const std::string& name, const TableForm& form) {
  return count_known({name}, form) != 0;
}

bool is_unused(const std::string& name, const TableForm& form) {
  return form.ignores_unused && !form.expected.empty() && !is_known(name, form);
}

Header header_around(const std::vector<Cells>& rows, std::size_t at, const TableForm& form) {
  Header header{rows[at], at};
  if (form.header_line == 0 && has_lower_level(rows, at, form))
    header = {joined_levels(rows[at], rows[at + 1]), at + 1};
  // A row above the header is treated as a title, unless it supplies a missing name or
  // distinguishes equal names.
  Cells names = header.names;
  for (std::size_t top = at; top > 0 && header.last - top + 1 < header_levels_max; --top) {
    names = joined_levels(rows[top - 1], std::move(names));
    const bool disambiguates = !repeated_columns(header.names).empty() &&
                               repeated_columns(names).empty() &&
                               count_known(names, form) >= count_known(header.names, form);
    const bool completes =
        form.header_line == 0 && count_known(names, form) > count_known(header.names, form);
    if (disambiguates || completes) header.names = names;
  }
  // A repeated name that the caller does not ask for is made unique with its column letter, as in
  // "Remark (F)".
  for (const std::size_t i : repeated_columns(header.names))
    if (is_unused(header.names[i], form) ||
        (form.renames_repeats && !is_known(header.names[i], form)))
      header.names[i] += " (" + column_letters(static_cast<std::uint32_t>(i)) + ")";
  return header;
}

// A column holds a note if its heading is unknown, reads like a note or a sentence, has no named
// neighbour, and has no data below it. Notes are detected only with `form.ignores_unused`.
std::vector<std::size_t> note_columns(const std::vector<Cells>& rows, const Header& header,
                                      const TableForm& form) {
  const Cells& names = header.names;
  const auto below = rows.begin() + static_cast<std::ptrdiff_t>(header.last) + 1;
  std::vector<std::size_t> notes;
  for (std::size_t i = 0; form.ignores_unused && names.size() > 2 && i < names.size(); ++i) {
    const bool is_apart = (i == 0 || names[i - 1].empty()) && cell_at(names, i + 1).empty();
    if (names[i].empty() || !is_apart || is_known(names[i], form)) continue;
    // If the heading is an explicit note, such as "Note: …", its text may continue in the cells
    // below, so only a number or date there counts as data. Below any other heading, every value
    // that differs from the heading counts as data.
    const bool is_explicit_note = introduces_note(names[i]);
    const auto is_value = [&](const Cells& row) {
      const std::string cell = cell_at(row, i);
      return is_explicit_note ? is_figure(cell) : !cell.empty() && cell != names[i];
    };
    if ((is_explicit_note || is_sentence(names[i])) && std::none_of(below, rows.end(), is_value))
      notes.push_back(i);
  }
  return notes;
}

}  // namespace mainstay::text
