// The first rows are parsed once with each candidate separator, which gives one Reading each. A
// reading is "even" if all rows below its header have as many fields as the header. The best
// reading determines the separator and the header row.
#include "runtime/integration/text/shape.hpp"

#include <algorithm>
#include <array>
#include <unordered_map>

#include "runtime/integration/text/header.hpp"
#include "runtime/integration/text/row.hpp"

namespace mainstay::text {

namespace {

struct SampleRow {
  ScannedRow row;
  std::uint64_t line = 0;   // The row's first line number.
  std::size_t end = 0;      // The offset in the text after the row.
  std::uint64_t lines = 0;  // The number of line ends before `end`.
};

// The first rows of the table, as parsed with one candidate separator.
struct Reading {
  char separator = ',';
  std::vector<SampleRow> rows;  // The non-empty rows.
  std::size_t header = 0;       // The header's index, or rows.size() if there is none.
  std::size_t width = 0;        // The number of columns.
  std::size_t even = 0;         // The number of rows below the header that have `width` fields.

  bool is_even() const { return header + 1 + even >= rows.size(); }
};

// Returns the number of fields that are not empty.
std::size_t filled(const SampleRow& row) {
  const auto& fields = row.row.fields;
  return fields.size() -
         static_cast<std::size_t>(std::count(fields.begin(), fields.end(), std::string{}));
}

// Parses the first non-empty rows of `text`, which begins at line number `line`.
std::vector<SampleRow> sample_of(std::string_view text, bool ended, std::uint64_t line,
                                 const RowForm& form) {
  std::vector<SampleRow> rows;
  std::size_t at = 0;
  std::uint64_t lines = 0;
  while (at < text.size() && rows.size() < table_rows_sampled) {
    auto row = scan_row(text.substr(at), ended, form);
    if (!row) break;
    const std::uint64_t first = line + lines;
    at += row->end;
    lines += row->lines;
    if (!is_empty(row->fields)) rows.push_back({std::move(*row), first, at, lines});
  }
  return rows;
}

std::vector<Cells> cells_of(const std::vector<SampleRow>& rows) {
  std::vector<Cells> cells;
  cells.reserve(rows.size());
  for (const SampleRow& row : rows) cells.push_back(row.row.fields);
  return cells;
}

// Returns the index of the first row that has all required names. If there is none, rows combined
// with an adjacent header row are tried. Returns rows.size() if nothing matches.
std::size_t header_with_required(const std::vector<SampleRow>& rows, const TableForm& form) {
  const auto has_all = [&form](const Cells& names) {
    return count_found(names, form.required) == form.required.size();
  };
  for (std::size_t at = 0; at < rows.size(); ++at)
    if (has_all(rows[at].row.fields)) return at;
  const std::vector<Cells> cells = cells_of(rows);
  for (std::size_t at = 0; at < rows.size(); ++at)
    if (filled(rows[at]) > 1 && has_all(header_around(cells, at, form).names)) return at;
  return rows.size();
}

// Counts the rows from index `header` on that have `width` fields.
std::size_t even_below(const std::vector<SampleRow>& rows, std::size_t header, std::size_t width) {
  return static_cast<std::size_t>(
      std::count_if(rows.begin() + static_cast<std::ptrdiff_t>(header), rows.end(),
                    [width](const SampleRow& row) { return row.row.fields.size() == width; }));
}

// Finds the header when no required names are known. Spreadsheets write a title as one field,
// padded with separators to the table's width, so rows with only one filled field are skipped.
// Returns 0 if the result is uncertain, as it is for a table with two columns.
std::size_t header_below_titles(const std::vector<SampleRow>& rows) {
  const auto first =
      std::find_if(rows.begin(), rows.end(), [](const SampleRow& row) { return filled(row) > 1; });
  if (first == rows.end()) return 0;
  const auto header = static_cast<std::size_t>(first - rows.begin());
  const std::size_t width = first->row.fields.size();
  const bool certain = width > 2 && header + 1 < rows.size() &&
                       even_below(rows, header, width) == rows.size() - header;
  return certain ? header : 0;
}

// Parses the first rows with this separator, and finds the header. The header is the line that the
// caller has set, or else the first row with the required names, or else the first row below the
// titles. If the caller supplies the column names, the file has no header.
Reading read_with(char separator, std::string_view text, bool ended, std::uint64_t line,
                  const TableForm& form) {
  Reading reading;
  reading.separator = separator;
  reading.rows = sample_of(text, ended, line, {separator, form.quote, form.keep_spaces});
  const auto& rows = reading.rows;
  if (!form.columns.empty()) {
    reading.header = rows.size();
    reading.width = form.columns.size();
    reading.even = even_below(rows, 0, reading.width);
    return reading;
  }
  const auto at_line = std::find_if(rows.begin(), rows.end(), [&form](const SampleRow& row) {
    return row.line >= form.header_line;
  });
  reading.header = form.header_line != 0    ? static_cast<std::size_t>(at_line - rows.begin())
                   : !form.required.empty() ? header_with_required(rows, form)
                                            : header_below_titles(rows);
  if (reading.header == rows.size()) return reading;
  reading.width = rows[reading.header].row.fields.size();
  reading.even = even_below(rows, reading.header + 1, reading.width);
  return reading;
}

std::string named(char separator) {
  return separator == '\t' ? "tab" : "'" + std::string{separator} + "'";
}

// Returns the reading whose separator best splits the rows into a table. Fails if two separators
// are equally good.
Result<const Reading*> best_of(const std::vector<Reading>& readings, const TableForm& form) {
  const bool headless = !form.columns.empty();
  const Reading* best = &readings.front();
  const Reading* other = nullptr;  // Another reading with the same rank as `best`.
  const auto rank = [headless](const Reading& r) {
    const bool table = r.width > 1 && !r.rows.empty();
    const bool even = headless ? r.even == r.rows.size() : r.is_even();
    // The criteria, from most to least important, are: the rows have several columns, all rows also
    // have the same number of fields, the header comes early, and many rows have the right number
    // of fields. An earlier header ranks higher, because it leaves fewer rows that must be titles.
    return std::array<std::int64_t, 4>{table, table && even,
                                       headless ? 0 : -static_cast<std::int64_t>(r.header),
                                       even ? 0 : static_cast<std::int64_t>(r.even)};
  };
  for (const Reading& reading : readings) {
    if (&reading == best) continue;
    if (rank(reading) > rank(*best)) {
      best = &reading;
      other = nullptr;
    } else if (rank(reading) == rank(*best)) {
      other = &reading;
    }
  }
  // A tie between two separators is an error only if each gives several columns and the same number
  // of fields in all rows.
  const bool table = rank(*best)[1] != 0;
  if (other != nullptr && table)
    return fail(Errc::invalid_argument,
                "cannot detect the field separator. It could be " + named(best->separator) +
                    " or " + named(other->separator) +
                    ". Set the separator explicitly, with --separator for `mainstay import` or "
                    "with 'delimiter' in an adapter definition");
  return best;
}

// Checks a table that seems to have only one column. Fails if some separator splits all rows except
// the first into the same number of fields, because the first row is then probably a title.
Result<void> check_title(const std::vector<Reading>& readings) {
  for (const Reading& reading : readings) {
    const auto& rows = reading.rows;
    if (rows.size() < 3 || rows[0].row.fields.size() != 1) continue;
    const std::size_t width = rows[1].row.fields.size();
    if (width > 1 && even_below(rows, 1, width) == rows.size() - 1)
      return fail(Errc::invalid_argument,
                  "line " + std::to_string(rows[0].line) +
                      " looks like a title. The column names may be in line " +
                      std::to_string(rows[1].line) +
                      ". Set the header line explicitly, with --header-line for `mainstay import` "
                      "or with 'header_line' in an adapter definition");
  }
  return {};
}

Result<void> check_required(const Shape& shape, const std::vector<std::string>& required) {
  for (const std::string& name : required)
    if (!column_of(shape.columns, name))
      return fail(Errc::invalid_argument, "there is no column '" + name + "'. The header in line " +
                                              std::to_string(shape.header_line) + " has " +
                                              quoted_names(shape.columns));
  return {};
}

// Normalizes a column name, so that "Order No" matches "order_no". It also drops the line breaks
// that people add in narrow columns, and the leading apostrophe of a text cell.
std::string plain_name(std::string_view name) {
  constexpr std::string_view passed = " \t\r\n_-";
  if (name.starts_with('\'') && !name.ends_with('\'')) name.remove_prefix(1);
  std::string plain;
  for (const char c : name)
    if (passed.find(c) == passed.npos)
      plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return plain;
}

Result<void> check_names(const std::vector<std::string>& columns, std::uint64_t line) {
  std::unordered_map<std::string_view, std::size_t> indexes;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const auto [at, first] = indexes.try_emplace(columns[i], i);
    if (!first && !columns[i].empty())
      return fail(Errc::invalid_argument,
                  "line " + std::to_string(line) + " has two columns named '" + columns[i] +
                      "' (columns " + std::to_string(at->second + 1) + " and " +
                      std::to_string(i + 1) + "). Give each column a unique name");
  }
  return {};
}

}  // namespace

std::string quoted_names(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 12;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i)
    text += (i == 0 ? "'" : ", '") + names[i] + "'";
  return names.size() > shown_max ? text + " …" : text;
}

std::optional<std::size_t> column_of(const std::vector<std::string>& columns,
                                     std::string_view name) {
  const auto exact = std::find(columns.begin(), columns.end(), name);
  if (exact != columns.end()) return static_cast<std::size_t>(exact - columns.begin());
  const std::string plain = plain_name(name);
  const auto is_it = [&plain](const std::string& column) { return plain_name(column) == plain; };
  const auto found = std::find_if(columns.begin(), columns.end(), is_it);
  if (found == columns.end() || std::any_of(found + 1, columns.end(), is_it)) return std::nullopt;
  return static_cast<std::size_t>(found - columns.begin());
}

Result<Shape> shape_of(std::string_view text, bool ended, std::uint64_t line,
                       const TableForm& form) {
  const std::string separators =
      form.separator == '\0' ? std::string{",;\t|"} : std::string{form.separator};
  std::vector<Reading> readings;
  for (const char separator : separators) {
    readings.push_back(read_with(separator, text, ended, line, form));
    const Reading& last = readings.back();
    // A separator that produces no header row is not a candidate.
    const bool lacks = form.columns.empty() && last.header == last.rows.size();
    if (lacks && !last.rows.empty()) readings.pop_back();
  }
  if (readings.empty()) {
    // Retry without the required names, so that the error can list the columns that exist.
    if (!form.required.empty()) {
      TableForm any = form;
      any.required.clear();
      TRY_ASSIGN(const Shape shape, shape_of(text, ended, line, any));
      TRY(check_required(shape, form.required));
    }
    return fail(Errc::invalid_argument,
                "there is no line " + std::to_string(form.header_line) + " to use as the header");
  }
  TRY_ASSIGN(const Reading* const best, best_of(readings, form));
  Shape shape;
  shape.separator = best->separator;
  shape.columns = form.columns;
  if (!form.columns.empty()) return shape;
  if (best->width == 1 && form.header_line == 0 && form.required.empty())
    TRY(check_title(readings));
  if (best->rows.empty())
    return fail(Errc::invalid_argument, "there is no header line with column names");
  const std::vector<Cells> cells = cells_of(best->rows);
  const Header levels = header_around(cells, best->header, form);
  const SampleRow& header = best->rows[levels.last];
  if (!header.row.fault.empty())
    return fail(Errc::invalid_argument,
                "line " + std::to_string(header.line) + " " + header.row.fault);
  shape.columns = levels.names;
  shape.is_renamed = levels.names != header.row.fields;
  shape.notes = note_columns(cells, levels, form);
  shape.notes_end = best->rows.back().line;
  shape.begin = header.end - header.row.end;
  shape.end = header.end;
  shape.lines = header.lines;
  shape.header_line = header.line;
  TRY(check_required(shape, form.required));
  TRY(check_names(shape.columns, header.line));
  return shape;
}

}  // namespace mainstay::text
