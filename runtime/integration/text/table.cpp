// This file reads CSV text, and sheet_table.cpp reads sheets. Three helpers do the parsing:
// `source_` decodes the input to UTF-8, shape_of() (shape.hpp) detects the separator and the
// header, and scan_row() (row.hpp) splits one row into fields.
//
// open() calls detect_layout() once. next() then takes each row from read(), which checks it with
// fault_of(), and drops empty rows and repeated headers. A "fault" makes only one row unusable,
// whereas an error ends the reading. A "note" is text beside the table that is not data.
//
// The functions at the end of the file classify single fields and write CSV.
#include "runtime/integration/text/table.hpp"

#include <algorithm>
#include <array>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/text/header.hpp"
#include "runtime/integration/text/row.hpp"
#include "runtime/integration/text/shape.hpp"

namespace mainstay::text {

namespace {

constexpr std::size_t read_ahead_bytes = 64 * 1024;
constexpr std::size_t row_bytes_max = 16 * 1024 * 1024;

std::string at_line(std::uint64_t line) {
  return "line " + std::to_string(line) + " ";
}

// Parses the line "sep=;" that Excel writes or accepts at the top of a file. Returns the separator,
// or '\0' for any other line.
char separator_line(std::string_view line) {
  if (line.size() > 2 && line.starts_with('"') && line.ends_with('"'))
    line = line.substr(1, line.size() - 2);
  return line.size() == 5 && (line.starts_with("sep=") || line.starts_with("SEP=")) ? line[4]
                                                                                    : '\0';
}

// Returns true if `c` is the first byte of a letter in any alphabet. Every non-ASCII character
// counts, except for the UTF-8 ranges that hold symbols. These include currency signs, fractions
// and the full-width forms of = + - @, which start a formula in East Asia.
bool is_letter(char c) {
  const auto byte = static_cast<unsigned char>(c);
  if (byte >= 0x80) return byte != 0xC2 && byte != 0xE2 && byte != 0xEF;
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Returns true for a short whole number without leading zeros, which spreadsheets save unchanged.
bool is_short_number(std::string_view text) {
  constexpr std::size_t digits_max = 11;
  return text.size() <= digits_max && text.find_first_not_of("0123456789") == text.npos &&
         (text.front() != '0' || text.size() == 1);
}

std::string without_line_end(std::string_view text) {
  if (text.ends_with('\n')) text.remove_suffix(1);
  if (text.ends_with('\r')) text.remove_suffix(1);
  return std::string{text};
}

// Returns true for a word that spreadsheets convert. This is a Boolean value, or a date that starts
// with its month, such as DEC-26 or "March 1, 2026".
bool is_converted_word(std::string_view text) {
  constexpr std::string_view date_signs = "0123456789 -/.,:";
  constexpr std::string_view months =
      " january february march april may june july august september october november december";
  const std::string word = lower(text.substr(0, text.find_first_of(date_signs)));
  text.remove_prefix(word.size());
  if (text.empty()) return word == "true" || word == "false";
  return word.size() >= 3 && text.find_first_not_of(date_signs) == std::string_view::npos &&
         months.find(' ' + word) != std::string_view::npos;
}

// Returns true if the quoted field `fields[at]` seems to have swallowed whole rows. That happens
// when a stray opening quote is closed by a later inch mark, as in these two lines, which parse as
// one row:
//
//   1,"Bolt,10
//   2,Pipe 5",20
//
// The test parses the lines again without the quotes. Each line must then have all columns, and the
// first and last line must have numbers in the same columns. A real multi-line address or note
// usually has a space after its commas, or does not end with a digit, so such fields are excluded
// first.
bool encloses_rows(const std::vector<std::string>& fields, std::size_t at, char separator) {
  constexpr std::size_t columns_min = 3;
  if (fields.size() < columns_min || fields[at].find_first_of("\r\n") == std::string::npos)
    return false;
  if (!is_digit(fields[at].back()) ||
      fields[at].find(std::string{separator, ' '}) != std::string::npos)
    return false;
  const auto position = fields.begin() + static_cast<std::ptrdiff_t>(at);
  std::vector<std::vector<std::string>> rows;
  for (std::string_view left = fields[at]; !left.empty();) {
    auto row = scan_row(left, true, RowForm{separator, '\0'});
    if (!row) return false;
    left.remove_prefix(row->end);
    if (!is_empty(row->fields)) rows.push_back(std::move(row->fields));
  }
  if (rows.size() < 2) return false;
  std::vector<std::string>&first = rows.front(), &last = rows.back();
  first.insert(first.begin(), fields.begin(), position);
  last.insert(last.end(), position + 1, fields.end());
  for (const auto& row : rows)
    if (row.size() != fields.size()) return false;
  bool has_number = false;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (i == at || first[i].empty() || last[i].empty()) continue;
    if (json::is_number(first[i]) != json::is_number(last[i])) return false;
    has_number = has_number || json::is_number(first[i]);
  }
  return has_number;
}

}  // namespace

Result<Table> Table::open(Source source, TableForm form) {
  Table table{std::move(source), std::move(form)};
  TRY(table.detect_layout());
  return table;
}

std::optional<std::size_t> Table::column(std::string_view name) const {
  return column_of(form_.columns, name);
}

// Drops the consumed text, and reads until the buffer has at least doubled. The total cost of
// rescanning a long row therefore stays below twice its length.
Result<void> Table::read_more() {
  text_.erase(0, std::exchange(at_, 0));
  const std::size_t enough = std::max(read_ahead_bytes, 2 * text_.size());
  while (!ended_ && text_.size() < enough) {
    TRY_ASSIGN(const bool more, source_.more(text_));
    ended_ = !more;
  }
  return {};
}

// Reads the start of the text, detects the separator and the header, and consumes the header.
Result<void> Table::detect_layout() {
  // Read until the buffer has at least four CR or LF characters, so that it holds several rows.
  do {
    TRY(read_more());
  } while (!ended_ && text_.size() < row_bytes_max &&
           std::count(text_.begin(), text_.end(), '\n') +
                   std::count(text_.begin(), text_.end(), '\r') <
               4);
  const std::size_t first_end = std::min(text_.find_first_of("\r\n"), text_.size());
  const char declared = separator_line(std::string_view{text_}.substr(0, first_end));
  if (declared != '\0') {
    if (form_.separator == '\0') form_.separator = declared;
    at_ = first_end + (text_.substr(first_end, 2) == "\r\n" ? 2 : 1);
    at_ = std::min(at_, text_.size());
    ++line_;
  }
  auto detected = shape_of(std::string_view{text_}.substr(at_), ended_, line_, form_);
  // If the given separator yields no table, the file may come from a spreadsheet with other
  // settings.
  if (form_.separator != declared && (!detected || detected->columns.size() < 2)) {
    TableForm other = form_;
    other.separator = declared;
    auto found = shape_of(std::string_view{text_}.substr(at_), ended_, line_, other);
    if (found && found->columns.size() > 1) detected = std::move(found);
  }
  TRY_ASSIGN(Shape shape, std::move(detected));
  if (form_.keep_text)
    header_text_ = without_line_end(
        std::string_view{text_}.substr(at_ + shape.begin, shape.end - shape.begin));
  if (form_.keep_text && shape.is_renamed)
    header_text_ = table_line(shape.columns, shape.separator, "", form_.quote);
  notes_ = std::move(shape.notes);
  notes_end_ = shape.notes_end;
  form_.separator = shape.separator;
  form_.columns = std::move(shape.columns);
  // The title and header rows are kept, so that next() can recognize their repeats.
  for (std::string_view top = std::string_view{text_}.substr(at_, shape.end); !top.empty();) {
    auto row = scan_row(top, true, RowForm{form_.separator, form_.quote, form_.keep_spaces});
    if (!row) break;
    top.remove_prefix(row->end);
    if (!is_empty(row->fields)) top_rows_.push_back(std::move(row->fields));
  }
  at_ += shape.end;
  line_ += shape.lines;
  header_line_ = shape.header_line;
  return {};
}

// Skips empty lines without parsing them, because a file may contain millions of them. A CR at the
// end of the buffer is not consumed, because an LF may follow.
void Table::pass_empty_lines() {
  while (at_ + 1 < text_.size() && (text_[at_] == '\n' || text_[at_] == '\r')) {
    at_ += text_[at_] == '\r' && text_[at_ + 1] == '\n' ? 2 : 1;
    ++line_;
  }
}

Result<std::optional<TableRow>> Table::read() {
  const RowForm form{form_.separator, form_.quote, form_.keep_spaces};
  while (true) {
    pass_empty_lines();
    const std::string_view left = std::string_view{text_}.substr(at_);
    if (left.empty() && ended_) return std::optional<TableRow>{};
    // If the buffer exceeds `row_bytes_max`, it is parsed as if the text ended there. An unclosed
    // quote then makes only one row invalid, instead of making the buffer grow without limit.
    const bool too_long = left.size() > row_bytes_max;
    auto found = left.empty() ? std::nullopt : scan_row(left, ended_ || too_long, form);
    if (!found) {
      TRY(read_more());
      continue;
    }
    if (too_long && found->end == left.size())
      return fail(Errc::too_large,
                  at_line(line_) + "is longer than 16 MiB. Check that the file is a CSV table");
    TableRow row{line_, std::move(found->fields), {}, {}};
    if (form_.keep_text) row.text = without_line_end(left.substr(0, found->end));
    if (!found->fault.empty()) row.fault = at_line(line_) + found->fault;
    if (row.fault.empty() && !is_empty(row.fields))
      row.fault = fault_of(row, left.substr(0, found->end));
    at_ += found->end;
    line_ += found->lines;
    return std::optional<TableRow>{std::move(row)};
  }
}

// Adjusts the row to the table's width if that loses no data. Returns the row's fault, or "".
std::string Table::fault_of(TableRow& row, std::string_view text) const {
  const std::size_t width = form_.columns.size();
  if (text.find('\0') != std::string_view::npos)
    return at_line(row.line) + "contains a zero byte, which is not allowed in text";
  // If the row has too many fields, an unquoted separator may have shifted them. A value in an
  // unnamed column is then never ignored.
  const bool may_be_shifted = row.fields.size() > width;
  if (may_be_shifted) row.surplus = row.fields.size() - width;
  while (row.fields.size() > width && row.fields.back().empty()) row.fields.pop_back();
  while (row.fields.size() < width &&
         (form_.fill_short || form_.columns[row.fields.size()].empty()))
    row.fields.emplace_back();
  if (row.fields.size() != width)
    return at_line(row.line) + "has " + std::to_string(row.fields.size()) +
           (row.fields.size() == 1 ? " field, but " : " fields, but ") +
           (header_line_ == 0 ? std::string{"the number of columns is "}
                              : "the header in line " + std::to_string(header_line_) + " has ") +
           std::to_string(width);
  if (text.find(form_.quote) != std::string_view::npos)
    for (std::size_t i = 0; i < width; ++i)
      if (encloses_rows(row.fields, i, form_.separator)) row.may_enclose_rows = true;
  // If only one column has no name, it is read under the name "". If several have none, a value in
  // any of them makes the row invalid, unless the value may be ignored as a note.
  const auto nameless = std::count(form_.columns.begin(), form_.columns.end(), std::string{});
  for (std::size_t i = 0; nameless > 1 && i < width; ++i) {
    if (!form_.columns[i].empty() || row.fields[i].empty()) continue;
    std::string fault = at_line(row.line) + "has '" + row.fields[i] + "' in column " +
                        std::to_string(i + 1) + ", which has no name";
    const bool is_apart = (i == 0 || form_.columns[i - 1].empty()) &&
                          (i + 1 == width || form_.columns[i + 1].empty());
    if (may_be_shifted || !ignores_nameless(is_apart)) return fault;
    if (row.ignored_fault.empty()) row.ignored_fault = std::move(fault);
    row.ignored.push_back(i);
    row.fields[i].clear();
  }
  return {};
}

// Returns true if values in an unnamed column are ignored. `is_apart` is true if the column is not
// adjacent to the table. An adjacent column may be data whose heading was forgotten, so it is
// ignored only if all expected columns exist.
bool Table::ignores_nameless(bool is_apart) const {
  if (!form_.ignores_unused) return false;
  return is_apart || (!form_.expected.empty() &&
                      count_found(form_.columns, form_.expected) == form_.expected.size());
}

void Table::mark_notes(TableRow& row) const {
  for (const std::size_t note : notes_)
    // The columns in `notes_` were found to hold only notes, but only the lines up to `notes_end_`
    // were examined. A later value in such a column is therefore kept as data.
    if (note < row.fields.size() && (row.line <= notes_end_ || row.fields[note].empty()))
      row.ignored.push_back(note);
  if (row.ignored.empty() && row.ignored_fault.empty()) return;
  std::vector<std::string> rest = row.fields;
  for (const std::size_t ignored : row.ignored) rest[ignored].clear();
  row.is_note = is_empty(rest);
}

Result<std::optional<TableRow>> Table::next() {
  while (true) {
    TRY_ASSIGN(auto row, sheet_ ? read_sheet() : read());
    if (!row || !row->fault.empty()) return std::optional<TableRow>{std::move(row)};
    // Concatenated files repeat the header.
    const bool header = header_line_ != 0 && row->fields.size() > 1 && row->fields == form_.columns;
    // An empty row is dropped. A row that is empty only because its note was ignored is still
    // returned, because callers number the rows.
    if (header || (is_empty(row->fields) && row->ignored_fault.empty())) continue;
    if (header_line_ != 0 && std::ranges::is_permutation(row->fields, form_.columns) &&
        std::ssize(row->fields) - std::ranges::count(row->fields, "") > 1)
      row->fault = at_line(row->line) +
                   "repeats the header in another order, so the values below it are in the wrong "
                   "columns. Put each table into its own file";
    mark_notes(*row);
    // Each page of a report repeats the title and header rows. A row with a single field is not
    // treated as such a repeat, because it could be the key of a record.
    if (form_.header_line == 0 &&
        std::find(top_rows_.begin(), top_rows_.end(), row->fields) != top_rows_.end() &&
        std::count(row->fields.begin(), row->fields.end(), "") + 1 < std::ssize(row->fields))
      row->is_note = true;
    return std::optional<TableRow>{std::move(row)};
  }
}

Result<json::Value> Table::object_of(TableRow row) const {
  if (!row.fault.empty()) return fail(Errc::invalid_argument, std::move(row.fault));
  json::Object members;
  members.reserve(row.fields.size());
  for (std::size_t i = 0; i < row.fields.size(); ++i)
    if (!form_.columns[i].empty() || !row.fields[i].empty())
      members.emplace_back(form_.columns[i], json::Value::string(std::move(row.fields[i])));
  return json::Value::object(std::move(members));
}

bool is_cut_number(std::string_view field) {
  const std::size_t exponent = field.find("E+");
  if (exponent == std::string_view::npos || exponent + 2 == field.size()) return false;
  const auto has_only = [](std::string_view part, std::string_view signs) {
    return part.find_first_not_of(signs) == std::string_view::npos;
  };
  const std::string_view number = field.substr(0, exponent);
  return has_only(number, "0123456789.,") && number.find_first_of(".,") != std::string_view::npos &&
         has_only(field.substr(exponent + 2), "0123456789");
}

bool is_totals_label(std::string_view field) {
  constexpr std::size_t label_bytes_max = 24;
  constexpr std::array labels{"total",  "totals", "grandtotal",  "subtotal",      "ordertotal",
                              "sum",    "summe",  "gesamtsumme", "zwischensumme", "gesamt",
                              "totale", "suma",   "итого",       "Итого",         "合计",
                              "总计",   "小计",   "共计",        "汇总",          "合計",
                              "小計",   "總計",   "합계"};
  if (field.size() > label_bytes_max) return false;
  constexpr std::string_view wide_colon = "：";
  if (field.ends_with(wide_colon)) field.remove_suffix(wide_colon.size());
  std::string word = lower(field);
  std::erase_if(word, [](char c) { return c == ' ' || c == ':' || c == '-'; });
  return std::find(labels.begin(), labels.end(), word) != labels.end();
}

bool is_totals_row(const std::vector<std::string>& fields, std::size_t label) {
  if (!is_totals_label(fields[label])) return false;
  std::size_t gaps = 0, amounts = 0;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const std::string& field = fields[i];
    gaps += field.empty();
    if (i == label || field.empty()) continue;
    if (std::ranges::none_of(field, is_digit)) return false;
    amounts += is_amount(field);
  }
  // Without a gap, a date, time or code makes the row a record.
  return gaps + 1 < fields.size() && (gaps != 0 || amounts + 1 == fields.size());
}

bool is_amount(std::string_view field) {
  const std::size_t digit = field.find_first_of("0123456789");
  return digit != field.npos &&
         field.find_first_not_of("0123456789 .,'+-()%$€£¥\u00a0\u202f") == field.npos &&
         field.find('-', digit) >= field.size() - 1;
}

std::string as_text_cell(std::string text) {
  // A text that starts with a letter needs the apostrophe only if it is a Boolean value or a date.
  // Any other text needs it unless it is a short whole number.
  if (!text.empty() && (is_letter(text.front()) ? is_converted_word(text) : !is_short_number(text)))
    text.insert(0, 1, '\'');
  return text;
}

bool is_formula(std::string_view cell) {
  cell = trimmed(cell, " \t\r\n");
  if (cell.starts_with('-'))
    return cell.find_first_not_of("0123456789.,", 1) != cell.npos && !json::is_number(cell);
  constexpr std::array signs{"=", "+", "@", "＝", "＋", "－", "＠"};
  return std::ranges::any_of(signs, [cell](const char* sign) { return cell.starts_with(sign); });
}

std::string of_text_cell(std::string cell) {
  if (cell.starts_with('\'')) cell.erase(0, 1);
  return cell;
}

std::string table_line(const std::vector<std::string>& fields, char separator, std::string_view end,
                       char quote) {
  const std::string special{separator, quote, '\r', '\n'};
  std::string line;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const std::string& field = fields[i];
    if (i != 0) line += separator;
    // A single empty field is quoted, because readers skip an empty line.
    const bool is_plain = field.find_first_of(special) == std::string::npos &&
                          trimmed(field, " \t").size() == field.size() &&
                          !(field.empty() && fields.size() == 1);
    if (quote == '\0' || is_plain) {
      line += field;
      continue;
    }
    line += quote;
    for (const char c : field) {
      line += c;
      if (c == quote) line += c;
    }
    line += quote;
  }
  return line.append(end);
}

}  // namespace mainstay::text
