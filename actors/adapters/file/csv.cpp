// A table is split into parts in two passes:
//
//   1. check_rows() validates the rows, and finds out whether the rows of each group are
//      adjacent.
//   2. GroupedRows labels each row with its group. AdjacentGroups then streams the parts. If
//      the groups are scattered, gather() collects them in memory instead.
//
// A group is the set of rows with the same key, which consists of the `group_by` values. For
// example, rows with the keys A, "", B, A give one part with rows 1, 2 and 4, and another with row
// 3. The first part is marked as `gathered`, because it has a row without a key or rows that are
// not adjacent.
//
// TableReader reads the rows of a CSV file or a sheet. RowRules decides which rows are skipped or
// rejected. origins_of() records a sheet's merged cells and number cells, which CSV text cannot
// express. FileParts is a function that returns the next FilePart on each call.
//
// A row can have two kinds of problems. A `fault` is an error from the table parser. An
// `objection` comes from RowRules, for example for a totals row.
#include "actors/adapters/file/csv.hpp"

#include <algorithm>
#include <deque>
#include <functional>
#include <unordered_map>

#include <fmt/format.h>

#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/file/row_rules.hpp"
#include "actors/adapters/file/sheet_cells.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::adapters {

namespace {

using json::Value;
using text::Table;
using text::TableForm;
using text::TableRow;
using workbook::ReadRow;
using workbook::TableReader;

// The prefix of an optional first line that names the delimiter, such as "sep=;". Excel uses the
// same convention.
constexpr std::string_view separator_word = "sep=";
// The prefix of the first line of a rejected part. The reason follows on the same line, and
// csv_rows() returns it as an error.
constexpr std::string_view rejected_word = "#rejected: ";
// The limit for the rows of a sheet that are held in memory at once. The text of a sheet can be far
// larger than its compressed file.
constexpr std::size_t sheet_bytes_held_max = 256U << 20;

char delimiter_of(const CsvForm& form) {
  return form.delimiter == '\0' ? ',' : form.delimiter;
}

// Determines the group of a row from the columns of `group_by`.
class Grouping {
 public:
  static Result<Grouping> of(const Table& table, const CsvForm& form) {
    Grouping grouping;
    for (const std::string& name : form.group_by) {
      const auto column = table.column(name);
      if (!column)
        return fail(Errc::invalid_argument, "the file has no column '" + name +
                                                "', which is named in the setting 'group_by'");
      // If this name is spelled differently in the file, other names may be too. The mapping would
      // then silently miss these columns.
      const std::string& written = table.columns()[*column];
      if (written != name && form.columns.empty())
        return fail(Errc::invalid_argument,
                    fmt::format("the file's header has the column name '{}' instead of '{}'. List "
                                "the expected names of all columns in the setting 'columns'",
                                written, name));
      grouping.columns_.push_back(*column);
    }
    return grouping;
  }
  bool is_none() const { return columns_.empty(); }
  const std::vector<std::size_t>& columns() const { return columns_; }
  // Rejects a group key that a spreadsheet has rounded, because different orders may have ended up
  // with the same key.
  Result<void> check(const TableRow& row) const {
    for (const std::size_t column : columns_)
      if (column < row.fields.size() && text::is_cut_number(row.fields[column]))
        return fail(Errc::invalid_argument,
                    "line " + std::to_string(row.line) + ": '" + row.fields[column] +
                        "' looks like a long number that lost digits in a spreadsheet. Format the "
                        "column as text and export the file again");
    return {};
  }
  // Returns a string that identifies the row's group, or "" if all its key columns are empty.
  std::string name_of(const TableRow& row) const {
    std::string name;
    bool any = false;
    for (const std::size_t column : columns_) {
      const std::string field = column < row.fields.size() ? row.fields[column] : "";
      any = any || !field.empty();
      // The length prefix keeps the keys ("ab", "c") and ("a", "bc") distinct.
      name += std::to_string(field.size()) + ":" + field;
    }
    return any ? name : std::string{};
  }

 private:
  std::vector<std::size_t> columns_;
};

// Returns the lines that precede the rows in each message. These are a "sep=" line if the delimiter
// differs from the configured one, and the header.
std::string head_of(const Table& table, const CsvForm& form) {
  std::string head;
  if (table.separator() != delimiter_of(form))
    head.append(separator_word).append({table.separator(), '\n'});
  return form.header ? head + table.header_text() + "\n" : head;
}

// A row together with the information that assigns it to a message.
struct GroupedRow {
  std::size_t number = 0;
  // Identifies the row's group. If it is empty, the row continues the group above.
  std::string name;
  std::string text;
  std::string rejection = {};  // The reason why the row's message must be rejected, or "".
  bool is_alone = false;       // The row belongs to no group and becomes a message of its own.
  CellOrigins cells = {};
};

// Iterates over the rows of a validated table, and assigns each row to its group.
class GroupedRows {
 public:
  GroupedRows(TableReader reader, const CsvForm& form, Grouping grouping, RowRules rules)
      : reader_{std::move(reader)},
        head_{head_of(reader_.table(), form)},
        grouping_{std::move(grouping)},
        rules_{std::move(rules)} {}

  bool is_grouped() const { return !grouping_.is_none(); }
  bool is_sheet() const { return reader_.table().is_sheet(); }
  // The error that made next() stop before the end of the table, if any.
  const std::optional<Error>& failure() const { return failure_; }

  std::optional<GroupedRow> next() {
    while (!failure_) {
      auto read = reader_.next();
      ++number_;
      if (!read) {
        failure_ = read.error();
        break;
      }
      std::optional<ReadRow>& row = *read;
      if (!row) break;
      if (rules_.skips(*row)) continue;
      std::string why = rules_.objection(*row);
      const bool is_alone = !why.empty() || !is_grouped();
      // A CSV row's syntax error need not be recorded, because decoding the message detects it
      // again.
      if (why.empty() && is_sheet()) why = std::move(row->fault);
      if (why.empty()) why = std::move(row->misfit);
      return GroupedRow{number_,  grouping_.name_of(*row), std::move(row->text), std::move(why),
                        is_alone, origins_of(*row)};
    }
    return std::nullopt;
  }

  // Returns a part that starts at `row` and so far contains only the header.
  FilePart part_at(const GroupedRow& row) const { return {row.number, head_}; }

 private:
  TableReader reader_;
  std::string head_;
  Grouping grouping_;
  RowRules rules_;
  std::optional<Error> failure_;
  std::size_t number_ = 0;
};

// Appends a row to the part. The first rejected row also marks the part as rejected, and puts the
// reason on the part's first line.
void add_row(FilePart& part, GroupedRow row) {
  part.body.append(row.text).append("\n");
  append_origins(part.cells, row.cells);
  if (row.rejection.empty() || std::exchange(part.is_rejected, true)) return;
  std::replace_if(
      row.rejection.begin(), row.rejection.end(), [](char c) { return c == '\r' || c == '\n'; },
      ' ');
  part.body.insert(0, std::string{rejected_word} + row.rejection + "\n");
}

// Streams the parts of a table in which the rows of each group are adjacent.
class AdjacentGroups {
 public:
  explicit AdjacentGroups(GroupedRows rows) : rows_{std::move(rows)}, ahead_{rows_.next()} {}

  std::optional<FilePart> next() {
    if (ready_.empty() && ahead_) read_group(*std::move(ahead_));
    // If reading the table has failed, the group in progress may lack rows. It is replaced by a
    // final part that carries the error.
    if (rows_.failure() && !std::exchange(has_failed_, true))
      ready_ = {FilePart{.body = {}, .failure = rows_.failure()}};
    if (ready_.empty()) return std::nullopt;
    std::optional part{std::move(ready_.front())};
    ready_.pop_front();
    return part;
  }

 private:
  // Reads the group that starts with `first` into `ready_`, and leaves the first row after the
  // group in `ahead_`. A rejected row in the middle of a group becomes a separate part and does not
  // end the group. The group's part is therefore at the front of `ready_`, and such rows follow it.
  void read_group(GroupedRow first) {
    const std::string name = first.name;
    const bool is_group = !first.is_alone;
    ready_.push_back(rows_.part_at(first));
    add_row(ready_.back(), std::move(first));
    for (ahead_ = rows_.next(); is_group && ahead_; ahead_ = rows_.next()) {
      if (!ahead_->is_alone && !ahead_->name.empty() && ahead_->name != name) break;
      if (ahead_->is_alone) ready_.push_back(rows_.part_at(*ahead_));
      FilePart& part = ahead_->is_alone ? ready_.back() : ready_.front();
      part.gathered = part.gathered || ahead_->name.empty();
      add_row(part, *std::move(ahead_));
    }
  }

  GroupedRows rows_;
  // The next row that belongs to no part yet, or nullopt at the end of the table.
  std::optional<GroupedRow> ahead_;
  // The finished parts that next() has not returned yet.
  std::deque<FilePart> ready_;
  bool has_failed_ = false;
};

// Returns an iterator over `parts`. It inserts the header `head` at the start of each part. In a
// rejected part, the header goes after the first line, which holds the reason.
FileParts parts_in_memory(std::vector<FilePart> parts, std::string head) {
  const auto all = std::make_shared<std::vector<FilePart>>(std::move(parts));
  return [all, head = std::move(head), at = std::size_t{0}]() mutable -> std::optional<FilePart> {
    if (at == all->size()) return std::nullopt;
    FilePart part = std::move((*all)[at++]);
    part.body.insert(part.is_rejected ? part.body.find('\n') + 1 : 0, head);
    return part;
  };
}

// Groups rows that are scattered across the file. This holds all rows in memory.
Result<FileParts> gather(GroupedRows rows, const CsvForm& form) {
  std::vector<FilePart> parts;
  std::unordered_map<std::string, std::size_t> part_indexes;
  // The part of the current group. A row without a key is appended to this part.
  std::size_t part_index = 0;
  std::size_t bytes = 0;
  while (auto row = rows.next()) {
    bytes += row->text.size();
    const std::size_t before = part_index;
    if (row->is_alone) {
      parts.push_back({row->number, {}});
    } else if (!row->name.empty() || part_indexes.empty()) {
      const auto [at, first] = part_indexes.try_emplace(row->name, parts.size());
      part_index = at->second;
      if (first) parts.push_back({row->number, {}});
    }
    FilePart& part = row->is_alone ? parts.back() : parts[part_index];
    // The flag `gathered` marks a part that has a row without `group_by` values, or whose group
    // resumes after the rows of another group.
    part.gathered =
        part.gathered || row->name.empty() || (part_index != before && !part.body.empty());
    add_row(part, *std::move(row));
    const bool is_too_large = rows.is_sheet() && bytes > sheet_bytes_held_max;
    if (parts.size() > json::document_values_max || is_too_large)
      return fail(Errc::invalid_argument,
                  fmt::format("cannot group the rows, because the file is not sorted and has more "
                              "than {}. Sort the file by '{}'",
                              is_too_large ? "256 MiB of text"
                                           : std::to_string(json::document_values_max) + " groups",
                              form.group_by[0]));
  }
  if (rows.failure()) return Failure{*rows.failure()};
  return parts_in_memory(std::move(parts), rows.part_at({}).body);
}

Failure too_many_fields() {
  return fail(Errc::invalid_argument,
              "the file has more than " + std::to_string(json::document_values_max) +
                  " fields in total. Set split = \"row\" to read each row as a separate message");
}

// Returns true if the text looks like a number or a date instead of a column name. A text of
// exactly four characters gives false, because it may be a year, which is a plausible column name.
bool is_value(std::string_view name) {
  const bool digits = name.find_first_of("0123456789") != std::string_view::npos;
  return digits && name.size() != 4 &&
         name.find_first_not_of("0123456789.,:-/+ ") == std::string_view::npos;
}

// Returns the shape of a value, with each digit replaced by 9. For example, "SO-1001" gives
// "SO-9999". Returns "" if the text has so few digits that it may be a column name, such as a year.
std::string shape_of_value(std::string_view field) {
  std::string kind{field};
  std::size_t digits = 0;
  for (char& c : kind)
    if (c >= '0' && c <= '9') {
      c = '9';
      ++digits;
    }
  constexpr std::size_t article_digits = 7;
  // To count as data, a text that mixes digits with other characters needs at least four digits. A
  // purely numeric text needs at least seven, like an article number.
  return digits >= (digits < kind.size() ? 4 : article_digits) ? kind : std::string{};
}

// Detects a missing header row by checking whether the column names look like data. `first` is the
// first row after the supposed header, if there is one.
Result<void> check_header(const Table& table, const CsvForm& form,
                          const std::optional<ReadRow>& first) {
  if (!form.header || form.header_line != 0) return {};
  const auto& names = table.columns();
  const auto missing = [](const std::string& why) {
    return fail(Errc::invalid_argument,
                why +
                    ", so the header row seems to be missing. If the file has no header, set "
                    "header = false and list the column names in 'columns'. If the file does have "
                    "a header, set 'header_line' to its line number");
  };
  const auto value = std::find_if(names.begin(), names.end(), is_value);
  if (!first && value != names.end())
    return missing("the file has only one row, and '" + *value +
                   "' does not look like a column name");
  for (std::size_t i = 0; first && i < std::min(names.size(), first->fields.size()); ++i) {
    const std::string kind = shape_of_value(names[i]);
    if (!kind.empty() && kind == shape_of_value(first->fields[i]))
      return missing("the first line contains '" + names[i] +
                     "', which looks like data because the same column of the next row contains '" +
                     first->fields[i] + "'");
  }
  return {};
}

// Validates all rows in a first pass. Returns true if the rows of some group are not adjacent.
Result<bool> check_rows(TableReader& reader, const CsvForm& form, const Grouping& grouping,
                        RowRules& rules) {
  std::size_t rows = 0;
  std::string fault;
  std::size_t faults = 0;
  std::vector<std::uint64_t> names;  // The hash of the group key for each run of adjacent rows.
  std::string before;
  for (;; ++rows) {
    TRY_ASSIGN(const auto row, reader.next());
    if (rows == 0) TRY(check_header(reader.table(), form, row));
    if (!row) break;
    if (!row->fault.empty()) {
      // Two errors reject the entire file. Unbalanced quotes may have corrupted all later rows, and
      // zero bytes indicate that a part of the file never arrived.
      if (row->fields.empty() || row->text.find('\0') != std::string::npos)
        return fail(Errc::invalid_argument, row->fault);
      if (++faults == 1) fault = row->fault;
    }
    if (grouping.is_none()) continue;
    TRY(grouping.check(*row));
    rules.learn(*row);
    std::string name = grouping.name_of(*row);
    if (name.empty() || name == before) continue;
    names.push_back(xxh3_128(name)[0]);
    before = std::move(name);
  }
  if (rows > 0 && faults == rows) return fail(Errc::invalid_argument, fault);
  rules.finish_learning();
  // `names` has one entry for each run of adjacent rows with the same group key. A duplicate
  // therefore means that the rows of some group are not adjacent.
  std::sort(names.begin(), names.end());
  return std::adjacent_find(names.begin(), names.end()) != names.end();
}

// Returns the column names in the spelling of the settings, which mappings use too. For example,
// the file may have "Order No" for "order_no".
std::vector<std::string> names_of(const Table& table, const CsvForm& form) {
  std::vector<std::string> names = table.columns();
  if (!form.header) return names;
  for (const auto* spelled : {&form.columns, &form.group_by})
    for (const std::string& name : *spelled)
      if (const auto column = table.column(name)) names[*column] = name;
  return names;
}

// Converts a row to an object. A trailing delimiter creates an unnamed column, which mappings can
// read as the field "". If there are several unnamed columns, they are all omitted.
Value object_of(const std::vector<std::string>& columns, std::vector<std::string> fields) {
  const bool several = std::count(columns.begin(), columns.end(), std::string{}) > 1;
  json::Object members;
  members.reserve(columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (!columns[i].empty() || !several)
      members.emplace_back(columns[i], Value::string(std::move(fields[i])));
  return Value::object(std::move(members));
}

Result<std::string> csv_cell(const Value& document, const Value& item, const std::string& column) {
  const bool is_pointer = column.starts_with('/');
  const Value* found = is_pointer ? json::find(item, column) : item.find(column);
  if (found == nullptr && is_pointer)
    if (const Value* outer = json::find(document, column);
        outer != nullptr && !has_inner_values(*outer))
      found = outer;
  if (found == nullptr || found->is(json::Type::null)) return std::string{};
  if (found->is(json::Type::string) || found->is(json::Type::number)) return found->text();
  if (found->is(json::Type::boolean)) return json::to_text(*found);
  return fail(Errc::invalid_argument, "column " + column + " must be a string or a number");
}

// Calls `take` with each record of a table that is one message. Any other row that is not skipped
// is an error. Rows that `are_split` from a file have been compared with its other rows already.
Result<void> each_record(TableReader& reader, const CsvForm& form, bool are_split,
                         const std::function<void(ReadRow&)>& take) {
  RowRules rules{reader.table(), form, {}};
  for (std::size_t records = 0, bytes = 0;;) {
    TRY_ASSIGN(auto row, reader.next());
    if (records == 0) TRY(check_header(reader.table(), form, row));
    if (!row) return {};
    if (rules.skips(*row)) continue;
    std::string why = row->fault.empty() ? rules.objection(*row) : row->fault;
    if (why.empty() && !are_split) why = row->misfit;
    if (!why.empty())
      return fail(Errc::invalid_argument, (are_split ? "in this message, " : "") + why);
    bytes += row->text.size();
    if (++records * row->fields.size() > json::document_values_max || bytes > sheet_bytes_held_max)
      return too_many_fields();
    take(*row);
  }
}

// Returns a column's header. The pointer "/ship_to/city" gives "ship_to.city".
std::string csv_header_of(std::string column) {
  if (!column.starts_with('/')) return column;
  column.erase(0, 1);
  std::ranges::replace(column, '/', '.');
  // A JSON pointer writes a slash in a name as "~1", and a tilde as "~0".
  for (std::size_t at = column.find('~'); at != std::string::npos; at = column.find('~', at + 1))
    column.replace(at, 2, column.compare(at, 2, "~1") == 0 ? "/" : "~");
  return column;
}

// Returns the field names of the objects in the document's array "rows", in their order.
std::vector<std::string> fields_of_rows(const Value& document) {
  std::vector<std::string> names;
  for (const Value& row : json::items_at(document, "rows"))
    if (row.is(json::Type::object))
      for (const auto& [name, unused] : row.members())
        if (!std::ranges::contains(names, name)) names.push_back(name);
  return names;
}

}  // namespace

Result<TableReader> open_table(const workbook::TableFile& file, const CsvForm& form) {
  TableForm table;
  table.separator = form.delimiter;
  table.quote = form.quote;
  table.header_line = form.header_line;
  table.keep_spaces = form.keep_spaces;
  table.keep_text = true;
  table.ignores_unused = true;
  if (form.header) {
    table.required = form.group_by;
    table.expected = form.columns;
  } else {
    table.columns = form.columns;
  }
  return file.rows(table, {.keys = form.group_by,
                           .has_groups = !form.group_by.empty(),
                           .keeps_totals = form.totals == TotalsRows::read,
                           .trusts_quotes = true});
}

Result<TableReader> open_table(const SharedText& text, const CsvForm& form) {
  const auto read_at = [text](std::uint64_t offset, std::size_t bytes) -> Result<std::string> {
    return text->substr(offset, bytes);
  };
  return open_table(workbook::TableFile{.bytes = {text->size(), read_at}}, form);
}

Result<FileParts> table_parts(TableReader reader, const CsvForm& form) {
  TRY_ASSIGN(const Grouping grouping, Grouping::of(reader.table(), form));
  RowRules rules{reader.table(), form, grouping.columns()};
  TRY_ASSIGN(const bool apart, check_rows(reader, form, grouping, rules));
  TRY_ASSIGN(TableReader second, reader.again());
  GroupedRows placed{std::move(second), form, grouping, std::move(rules)};
  if (apart) return gather(std::move(placed), form);
  const auto rows = std::make_shared<AdjacentGroups>(std::move(placed));
  return FileParts{[rows] { return rows->next(); }};
}

Result<FileParts> table_as_one_part(TableReader reader, const CsvForm& form) {
  FilePart part;
  const auto take = [&part](const ReadRow& row) {
    part.body.append(row.text).append("\n");
    append_origins(part.cells, origins_of(row));
  };
  TRY(each_record(reader, form, false, take));
  return parts_in_memory({std::move(part)}, head_of(reader.table(), form));
}

std::vector<std::string> missing_columns(const Table& table, const CsvForm& form) {
  std::vector<std::string> missing;
  for (const std::string& name : form.columns)
    if (!table.column(name)) missing.push_back(name);
  return missing;
}

Result<json::Array> csv_rows(std::string_view body, const CsvForm& form, bool whole) {
  if (!whole && body.starts_with(rejected_word))
    return fail(Errc::invalid_argument,
                std::string{body.substr(0, body.find('\n')).substr(rejected_word.size())});
  const auto text = std::make_shared<const std::string>(body);
  CsvForm own = form;
  // Unless `whole` is set, `body` is a message that this module built when it split the file. Its
  // delimiter and header line are therefore known and need no detection.
  if (!whole) {
    own.delimiter = body.starts_with(separator_word) ? '\0' : delimiter_of(form);
    own.header_line = 1;
    own.group_by.clear();
    own.totals = TotalsRows::read;  // Totals rows were already handled when the file was split.
  }
  TRY_ASSIGN(TableReader reader, open_table(text, own));
  const std::vector<std::string> names = names_of(reader.table(), form);
  json::Array rows;
  const auto take = [&](ReadRow& row) { rows.push_back(object_of(names, std::move(row.fields))); };
  TRY(each_record(reader, own, !whole, take));
  return rows;
}

Result<CsvCells> csv_cells(const Value& document, const std::string& rows,
                           const std::vector<std::string>& columns) {
  std::vector<const Value*> items{&document};
  const Value no_item = Value::object();
  if (!rows.empty()) {
    const Value* found = json::find(document, rows);
    if (found == nullptr || !found->is(json::Type::array))
      return fail(Errc::invalid_argument,
                  "the document must contain an array of rows at the JSON pointer " + rows);
    items.clear();
    for (const Value& item : found->items()) items.push_back(&item);
    const bool shows_action =
        std::ranges::count(columns, "/action") != 0 && document.find("action") != nullptr;
    if (items.empty() && shows_action) items.push_back(&no_item);
  }
  CsvCells cells;
  for (const Value* item : items) {
    std::vector<std::string>& row = cells.emplace_back();
    for (const std::string& column : columns) {
      TRY_ASSIGN(row.emplace_back(), csv_cell(document, *item, column));
    }
  }
  return cells;
}

Result<std::string> write_csv(const Value& document, const std::string& rows, const CsvForm& form,
                              bool for_spreadsheet) {
  const auto line = [&form](const std::vector<std::string>& fields) {
    return text::table_line(fields, delimiter_of(form), "\r\n", form.quote);
  };
  const std::vector<std::string> columns =
      form.columns.empty() ? fields_of_rows(document) : form.columns;
  if (columns.empty())
    return fail(Errc::invalid_argument,
                "the CSV file has no columns. Give the export a column table, or list the fields "
                "to write in the setting 'columns'");
  std::vector<std::string> headers = columns;
  std::ranges::transform(headers, headers.begin(), csv_header_of);
  std::string out = form.header ? line(headers) : "";
  TRY_ASSIGN(auto cells, csv_cells(document, form.columns.empty() ? "/rows" : rows, columns));
  const std::string separators = std::string{delimiter_of(form)} + "\r\n";
  for (std::vector<std::string>& fields : cells) {
    for (std::string& field : fields)
      if (for_spreadsheet && text::is_formula(field)) field = text::as_text_cell(std::move(field));
    for (std::size_t i = 0; i < fields.size(); ++i)
      if (form.quote == '\0' && fields[i].find_first_of(separators) != std::string::npos)
        return fail(Errc::invalid_argument,
                    "column " + columns[i] +
                        " contains a delimiter or a line break and must be quoted, but quoting is "
                        "disabled (quote = \"none\")");
    out += line(fields);
  }
  return out;
}

}  // namespace mainstay::adapters
