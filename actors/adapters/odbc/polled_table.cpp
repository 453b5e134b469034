// A page is read in two steps. One query reads the rows of the polled table, called headers, and
// one further query per line table reads their line items. Where the database supports it, all
// these queries run in one snapshot. A page is shortened if its headers have too many lines. The
// calls are nested as follows:
//
//   page()           Retries row by row if some text cannot be converted to Unicode.
//   read_snapshot()  Opens the snapshot transaction.
//   read_page()      Queries the headers, and computes where the next page starts.
//   leading_rows()   Adds the lines, and builds the messages.
//
// Poll holds the table's settings. Relation runs the SQL on the table, Filter builds a WHERE
// clause, and PolledLines reads one line table. polled_groups.cpp reads a table whose rows form
// groups, and polled_marks.cpp changes the status of rows.
#include "actors/adapters/odbc/polled_table.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t page_key_values_max = 1000;  // Oracle's limit for an IN list.
// The maximum size of a page, in rows, if its rows have to be read one by one.
constexpr std::size_t single_rows_max = 100;

// Detects an encoding error. PostgreSQL fails the entire query if it cannot convert one value to
// Unicode.
bool is_about_encoding(const Result<RowPage>& page) {
  return !page && (page.error().message.ends_with("(SQLSTATE 22021)") ||
                   page.error().message.ends_with("(SQLSTATE 22P05)"));
}

// Splits the part of a message ID after the type into the key's values. For example, "A%2F1/7"
// gives "A/1" and "7".
std::vector<std::string> key_in(std::string_view parts) {
  std::vector<std::string> key{""};
  for (; !parts.empty(); parts.remove_prefix(1)) {
    if (parts.starts_with("%2F") || parts.starts_with("%25")) {
      key.back() += parts.starts_with("%2F") ? '/' : '%';
      parts.remove_prefix(2);
    } else if (parts.front() == '/') {
      key.emplace_back();
    } else {
      key.back() += parts.front();
    }
  }
  return key;
}

}  // namespace

// A message ID is the type and the key's parts, joined by "/". The characters "/" and "%" are
// escaped, so that key_in() can split the ID again.
std::string message_id(const std::string& type, const std::vector<std::string>& key) {
  std::string id = type;
  for (const std::string& part : key) {
    id += '/';
    for (const char c : part)
      id += c == '/' ? std::string{"%2F"} : c == '%' ? std::string{"%25"} : std::string{c};
  }
  return id;
}

Result<PolledTable> PolledTable::open(Connection& connection, const Poll& poll) {
  std::vector<std::string> needed = poll.columns;
  needed.insert(needed.end(), poll.key.begin(), poll.key.end());
  needed.append_range(poll.line_key);
  needed.insert(needed.end(), {poll.column, poll.subject, poll.reason_column});
  for (const PollLines& lines : poll.lines)
    for (const auto& pair : lines.join) needed.push_back(pair.second);
  // An empty list makes Relation::open() access all columns.
  if (poll.columns.empty()) needed.clear();
  TRY_ASSIGN(Relation relation, Relation::open(connection, poll.table, needed));
  PolledTable table{std::move(relation), poll};
  if (!poll.column.empty()) TRY(table.check_polling_column());
  TRY(table.choose_columns());
  TRY(table.open_lines());
  return table;
}

Result<void> PolledTable::check_polling_column() {
  TRY_ASSIGN(column_, relation_.column(poll_->column));
  const bool by_version = poll_->mode == PollMode::version;
  // Some drivers do not distinguish SQL Server's rowversion from other binary columns.
  if (by_version && column_.kind == Kind::binary && relation_.dialect().name == "sqlserver")
    column_.kind = Kind::rowversion;
  const Kind kind = column_.kind;
  const bool is_counter = kind == Kind::number || kind == Kind::rowversion;
  const bool is_time = kind == Kind::date || kind == Kind::timestamp || kind == Kind::instant;
  if (poll_->mode == PollMode::status || (by_version ? is_counter : is_time)) return {};
  return fail(
      Errc::invalid_argument,
      fmt::format("column {} of table {} has the type {}, but the setting '{}' requires {}. "
                  "Poll a view that converts the column",
                  column_.name, poll_->table, column_.type,
                  by_version ? "version_column" : "timestamp_column",
                  by_version ? "a whole number" : "a date or a timestamp"));
}

// Returns the column's index in `selected_`, and appends the column first if it is missing.
std::size_t PolledTable::index_of(const Column& column) {
  for (std::size_t i = 0; i < selected_.size(); ++i)
    if (selected_[i].name == column.name) return i;
  selected_.push_back(column.name == column_.name ? column_ : column);
  return selected_.size() - 1;
}

Result<void> PolledTable::choose_columns() {
  // The status column is omitted from the document, so a row has the same document before and after
  // it is marked as done. A full resync then recognizes it as unchanged. With several pending
  // values, the status carries information and is kept.
  const bool hides_status = !poll_->done.empty() && poll_->pending.size() == 1;
  // The reason of a rejection is omitted too.
  Column reason;
  if (!poll_->reason_column.empty()) {
    TRY_ASSIGN(reason, relation_.column(poll_->reason_column));
  }
  if (poll_->columns.empty())
    for (const Column& column : relation_.columns())
      if ((!hides_status || column.name != column_.name) &&
          (reason.name.empty() || column.name != reason.name))
        index_of(column);
  for (const std::string& name : poll_->columns) {
    TRY_ASSIGN(const Column column, relation_.column(name));
    index_of(column);
  }
  document_columns_ = selected_.size();
  for (const std::string& name : poll_->key) {
    TRY_ASSIGN(const Column column, relation_.column(name));
    key_indexes_.push_back(index_of(column));
    keys_.push_back(selected_[key_indexes_.back()]);
  }
  for (const std::string& name : poll_->line_key) {
    TRY_ASSIGN(const Column column, relation_.column(name));
    line_key_indexes_.push_back(index_of(column));
  }
  if (!reason.name.empty()) reason_index_ = index_of(reason);
  if (!poll_->column.empty()) column_index_ = index_of(column_);
  if (poll_->subject.empty()) return {};
  TRY_ASSIGN(const Column subject, relation_.column(poll_->subject));
  subject_index_ = index_of(subject);
  return {};
}

Result<void> PolledTable::open_lines() {
  // The query for line items identifies their parent row (the header) by its key and its polling
  // value. A header that changes before its lines are read then no longer matches, which
  // leading_rows() detects.
  std::vector<Column> identity = keys_;
  identity.push_back(column_);
  for (const PollLines& settings : poll_->lines) {
    for (std::size_t i = 0; i < document_columns_; ++i)
      if (selected_[i].name == settings.field)
        return fail(Errc::invalid_argument,
                    fmt::format("table {} already has a column '{}'. Give its lines another name "
                                "with the setting 'field'",
                                poll_->table, settings.field));
    TRY_ASSIGN(PolledLines lines, PolledLines::open(relation_, identity, settings));
    lines_.push_back(std::move(lines));
  }
  return {};
}

Filter PolledTable::with_key(Filter filter, const std::vector<std::string>& key) const {
  for (std::size_t i = 0; i < keys_.size(); ++i) filter.compare(keys_[i], "=", key.at(i));
  return filter;
}

std::optional<Filter> PolledTable::filter_by_id(const std::string& id) const {
  if (!id.starts_with(poll_->type + "/")) return std::nullopt;
  const std::vector<std::string> key = key_in(id.substr(poll_->type.size() + 1));
  if (key.size() != keys_.size()) return std::nullopt;
  return with_key(filter(), key);
}

Failure PolledTable::key_is_ambiguous(const std::vector<std::string>& columns,
                                      const std::vector<std::string>& key) const {
  return fail(Errc::invalid_argument,
              fmt::format("{} has several rows with the key ({}) = ({}). The key must identify one "
                          "row, or rows would be skipped. Correct the rows or the setting 'key'",
                          poll_->table, fmt::join(columns, ", "), fmt::join(key, ", ")));
}

Result<std::vector<std::string>> PolledTable::key_of(
    const Row& row, const std::vector<std::size_t>& indexes) const {
  std::vector<std::string> key;
  for (const std::size_t index : indexes) {
    const Cell& cell = row.at(index);
    if (!cell)
      return fail(Errc::invalid_argument,
                  fmt::format("{} has a row whose key column {} is NULL. Correct the row, or "
                              "exclude it with the setting 'where'",
                              poll_->table, selected_[index].name));
    key.push_back(*cell);
  }
  return key;
}

json::Object PolledTable::fields_of(const Row& row) const {
  json::Object fields;
  for (std::size_t i = 0; i < document_columns_; ++i)
    fields.emplace_back(selected_[i].name, to_json(selected_[i], row.at(i)));
  return fields;
}

Result<PolledRow> PolledTable::row_of(const Row& row, json::Object lines) const {
  json::Object fields = fields_of(row);
  std::size_t count = 0;
  for (const auto& [field, list] : lines) count += list.items().size();
  std::move(lines.begin(), lines.end(), std::back_inserter(fields));
  TRY_ASSIGN(PolledRow polled, message_of(row, std::move(fields)));
  polled.lines = count;
  if (reason_index_) polled.reason = row.at(*reason_index_);
  return polled;
}

Result<PolledRow> PolledTable::message_of(const Row& row, json::Object fields) const {
  PolledRow polled;
  TRY_ASSIGN(polled.key, key_of(row, key_indexes_));
  integration::RawMessage& message = polled.message;
  message.id = message_id(poll_->type, polled.key);
  message.type = poll_->type;
  if (subject_index_) message.subject = row.at(*subject_index_).value_or("");
  message.body = json::to_text(json::Value::object(std::move(fields)));
  message.version = integration::state_version(message.body);
  // A dead letter could store only part of such a body, so the message names the table that keeps
  // the complete row.
  if (!integration::fits_in_letter(message.body)) integration::set_kept_in(message, poll_->table);
  return polled;
}

// Reads the lines of the given header rows, and returns the rows as messages. If they have too many
// lines, or if a header has changed meanwhile, only the first few rows are returned. Unless `rows`
// is empty, the result has at least one row.
Result<std::vector<PolledRow>> PolledTable::leading_rows(std::span<const Row> rows) const {
  std::vector<json::Object> fields(rows.size());
  for (std::size_t table = 0; table < lines_.size() && !rows.empty(); ++table) {
    std::vector<std::vector<std::string>> keys;
    keys.reserve(rows.size());
    for (const Row& row : rows) {
      TRY_ASSIGN(keys.emplace_back(), key_of(row, key_indexes_));
    }
    const PollLines& settings = poll_->lines[table];
    TRY_ASSIGN(auto found,
               lines_[table].read(filter().among(keys_, keys),
                                  rows.size() == 1 ? header_lines_max : page_lines_max));
    // The rows have too many lines together, so only the first quarter is tried.
    if (!found && rows.size() > 1) return leading_rows(rows.first((rows.size() + 3) / 4));
    if (!found)
      return fail(
          Errc::invalid_argument,
          fmt::format("the row ({}) of {} has more than {} lines in {}. Check the setting 'join', "
                      "or exclude the row with 'where'",
                      fmt::join(keys[0], ", "), poll_->table, header_lines_max, settings.table));
    for (std::size_t i = 0; i < rows.size(); ++i) {
      Row identity(keys[i].begin(), keys[i].end());
      identity.push_back(rows[i].at(column_index_));
      // Without a snapshot, the header row may have changed before its lines were read. It is then
      // missing from `found`, and the page ends before that row.
      if (auto lines = found->extract(identity))
        fields[i].emplace_back(settings.field, json::Value::array(std::move(lines.mapped())));
      else
        rows = rows.first(i);
    }
    if (rows.empty())
      return fail(Errc::unavailable,
                  fmt::format("the row ({}) of {} changed while its lines were read",
                              fmt::join(keys[0], ", "), poll_->table));
  }
  std::vector<PolledRow> polled;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    TRY_ASSIGN(polled.emplace_back(), row_of(rows[i], std::move(fields[i])));
  }
  return polled;
}

Result<RowPage> PolledTable::page(const Filter& filter, RowOrder order,
                                  const std::vector<std::string>& after,
                                  std::size_t rows_max) const {
  if (auto whole = read_snapshot(filter, order, after, rows_max); !is_about_encoding(whole))
    return whole;
  // After an encoding error, only the keys of the page are read, and then each row separately. Only
  // the bad rows then become dead letters. Each error closes the connection, so it is opened again.
  PolledTable keys = *this;
  keys.reads_only_keys_ = true;
  keys.lines_.clear();
  TRY(relation_.connection().open());
  TRY_ASSIGN(RowPage page,
             keys.read_page(filter, order, after, std::min(rows_max, single_rows_max)));
  for (PolledRow& row : std::exchange(page.rows, {})) {
    auto one = read_snapshot(with_key(filter, row.key), RowOrder::by_key, {}, 1);
    if (!one && !is_about_encoding(one)) return one;
    if (one) {
      std::ranges::move(one->rows, std::back_inserter(page.rows));
      continue;
    }
    TRY(relation_.connection().open());
    row.is_readable = false;
    row.message.content_type = integration::unreadable_content;
    row.message.body = fmt::format(
        "the row ({}) of {} has a text that the database cannot convert to Unicode. Correct the "
        "row",
        fmt::join(row.key, ", "), poll_->table);
    row.message.version = integration::state_version(row.message.body);
    page.rows.push_back(std::move(row));
  }
  return page;
}

// An ID from before a change of the setting 'key' cannot be looked up, and is left out.
std::vector<std::vector<std::vector<std::string>>> PolledTable::key_batches(
    const std::set<std::string>& ids) const {
  std::vector<std::vector<std::vector<std::string>>> batches;
  for (const std::string& id : ids) {
    std::vector<std::string> key = key_in(id.substr(poll_->type.size() + 1));
    if (key.size() != keys_.size()) continue;
    // A single group may have more rows than one query returns.
    if (batches.empty() || is_grouped() ||
        batches.back().size() >= page_key_values_max / keys_.size())
      batches.emplace_back();
    batches.back().push_back(std::move(key));
  }
  return batches;
}

Result<std::vector<PolledRow>> PolledTable::rows_among(const std::set<std::string>& ids) const {
  std::vector<PolledRow> rows;
  for (const auto& keys : key_batches(ids)) {
    RowPage found;
    do {
      TRY_ASSIGN(found,
                 page(filter().among(keys_, keys), RowOrder::by_key, found.after, keys.size()));
      std::ranges::move(found.rows, std::back_inserter(rows));
    } while (!found.after.empty());
  }
  return rows;
}

Result<std::set<std::string>> PolledTable::without_rows(std::set<std::string> ids) const {
  // A row that cannot be looked up is not reported as missing.
  std::erase_if(ids, [this](const std::string& id) { return !filter_by_id(id); });
  for (const auto& keys : key_batches(ids)) {
    TRY_ASSIGN(const std::vector<Row> rows,
               relation_.first_rows(keys_, filter().among(keys_, keys), page_lines_max));
    for (const Row& row : rows) {
      std::vector<std::string> key;
      for (const Cell& cell : row) key.push_back(cell.value_or(""));
      ids.erase(message_id(poll_->type, key));
    }
  }
  return ids;
}

// Calls read_page(), within one snapshot transaction if the rows have lines and the database
// supports that.
Result<RowPage> PolledTable::read_snapshot(Filter filter, RowOrder order,
                                           const std::vector<std::string>& after,
                                           std::size_t rows_max) const {
  if (!lines_.empty()) rows_max = std::min(rows_max, page_key_values_max / keys_.size());
  const std::string snapshot{relation_.dialect().snapshot};
  if (lines_.empty() || snapshot.empty())
    return read_page(std::move(filter), order, after, rows_max);
  Connection& connection = relation_.connection();
  TRY(connection.begin());
  TRY(connection.run({snapshot}));
  auto rows = read_page(std::move(filter), order, after, rows_max);
  if (rows)
    TRY(connection.commit());
  else
    connection.close();
  return rows;
}

Result<RowPage> PolledTable::read_page(Filter filter, RowOrder order,
                                       const std::vector<std::string>& after,
                                       std::size_t rows_max) const {
  // The polling column may be a key column, and SQL Server rejects sorting by a column twice.
  std::vector<std::size_t> indexes = key_indexes_;
  if (order == RowOrder::by_column) {
    std::erase(indexes, column_index_);
    indexes.insert(indexes.begin(), column_index_);
  }
  std::vector<Column> sorted;
  sorted.reserve(indexes.size());
  for (const std::size_t index : indexes) sorted.push_back(selected_[index]);
  const Dialect& dialect = relation_.dialect();
  std::vector<Expression> expressions = expressions_of(dialect, selected_);
  // Selecting NULL in place of the other columns keeps all indexes valid.
  for (std::size_t i = 0; reads_only_keys_ && i < expressions.size(); ++i)
    if (std::ranges::count(indexes, i) == 0) expressions[i] = {"null", column_of("", "text")};
  // A MySQL TIMESTAMP is read as local time, which is ambiguous in the hour that repeats when
  // daylight saving time ends. The next page could then start at the wrong row. Each sort column
  // therefore gets a second value in `page.after`, which Filter::after() prefers. It is the Unix
  // time for a TIMESTAMP near such a change, and "" otherwise.
  if (std::ranges::any_of(sorted, is_local_instant))
    for (const Column& column : sorted) {
      indexes.push_back(expressions.size());
      expressions.push_back(is_local_instant(column) ? repeated_instant(dialect, column)
                                                     : Expression{"''", column_of("", "text")});
    }
  filter.after(sorted, after);
  // One extra row shows whether there is a next page, and whether the last key is duplicated.
  TRY_ASSIGN(const std::vector<Row> rows,
             relation_.select(dialect.limited, expressions,
                              {filter.clause() + order_by(dialect, sorted), filter.parameters()},
                              rows_max + 1));
  RowPage page;
  TRY_ASSIGN(const std::size_t taken, fill_page(rows, rows_max, page));
  if (taken == rows.size()) return page;
  for (const std::size_t index : indexes)
    page.after.push_back(rows[taken - 1].at(index).value_or(""));
  return page;
}

Result<std::size_t> PolledTable::fill_page(std::span<const Row> rows, std::size_t rows_max,
                                           RowPage& page) const {
  const std::span<const Row> wanted = rows.first(std::min(rows.size(), rows_max));
  if (is_grouped()) return add_groups(wanted, page);
  std::vector<std::string> previous;
  for (const Row& row : rows) {
    TRY_ASSIGN(std::vector<std::string> key, key_of(row, key_indexes_));
    if (key == previous) return key_is_ambiguous(poll_->key, key);
    previous = std::move(key);
  }
  TRY_ASSIGN(page.rows, leading_rows(wanted));
  return page.rows.size();
}

Result<Survey> PolledTable::survey() const {
  const Dialect& dialect = relation_.dialect();
  const std::string name = qualified(dialect, column_);
  std::vector<Expression> expressions{{"max(" + name + ")", column_}};
  Filter filter = relation_.filter();
  if (poll_->mode == PollMode::timestamp) {
    const bool zoned = column_.kind == Kind::instant;
    const std::string clock{zoned ? dialect.zoned_clock : dialect.local_clock};
    expressions.push_back({clock, column_of("", zoned ? "timestamptz" : "timestamp")});
    filter.with(name + " <= " + clock);
  }
  // For SQL Server's rowversion, min_active_rowversion() gives the lowest version that may still be
  // committed. It is not used if the table has a version above this database's counter (@@dbts).
  // Such a version comes from another database, whose transactions are unknown here.
  const bool knows_active = column_.kind == Kind::rowversion;
  if (knows_active)
    expressions.push_back(
        {"case when max(" + name + ") <= @@dbts then min_active_rowversion() end", column_});
  TRY_ASSIGN(const Row row, relation_.aggregate(expressions, filter));
  Survey survey{row.front().value_or(""), "", {}};
  // The last cell holds either the lowest version that may still be committed, or the database's
  // time. For a plain version column it holds neither, and `now` gets a value that is never used.
  (knows_active ? survey.oldest_active : survey.now) = row.back().value_or("");
  return survey;
}

Result<std::string> PolledTable::extreme(const std::string& function, const Filter& rows) const {
  const Expression value{function + "(" + qualified(relation_.dialect(), column_) + ")", column_};
  TRY_ASSIGN(const Row row, relation_.aggregate({value}, rows));
  return row.at(0).value_or("");
}

Result<RowsBeforeWindow> PolledTable::behind(const std::string& start) const {
  if (start.empty()) return RowsBeforeWindow{};
  const Filter below = relation_.filter().compare(column_, "<", start);
  RowsBeforeWindow behind;
  // Separate queries are used, because some databases can use an index for only one aggregate per
  // query.
  TRY_ASSIGN(behind.lowest, extreme("min", below));
  TRY_ASSIGN(behind.highest, extreme("max", below));
  if (behind.highest.empty()) return behind;
  TRY_ASSIGN(behind.at_highest, count("=", behind.highest));
  return behind;
}

Result<std::string> PolledTable::lowest_positive() const {
  return extreme("min", relation_.filter().compare(column_, ">", "0"));
}

Result<std::uint64_t> PolledTable::count(std::string_view sign, const std::string& value) const {
  TRY_ASSIGN(const Row row, relation_.aggregate({{"count(*)", column_of("", "bigint")}},
                                                relation_.filter().compare(column_, sign, value)));
  return leading_number<std::uint64_t>(row.at(0).value_or(""));
}

Result<std::vector<std::string>> PolledTable::witness(const std::string& version) const {
  TRY_ASSIGN(const std::vector<Row> rows,
             relation_.first_rows(keys_, relation_.filter().compare(column_, "=", version), 2));
  if (rows.size() != 1) return std::vector<std::string>{};
  std::vector<std::string> values{version};
  for (const Cell& cell : rows[0]) {
    if (!cell) return std::vector<std::string>{};
    values.push_back(*cell);
  }
  return values;
}

Result<bool> PolledTable::contradicts(const std::vector<std::string>& earlier) const {
  if (earlier.size() != keys_.size() + 1) return false;
  TRY_ASSIGN(const std::vector<std::string> now, witness(earlier[0]));
  if (!now.empty()) return now != earlier;
  // No single row has the saved version any more. That is normal after an update, which raises the
  // row's version. A restore is indicated only if the saved row has a lower version than before.
  const Filter saved_row = with_key(relation_.filter(), {earlier.begin() + 1, earlier.end()});
  TRY_ASSIGN(const std::string version, extreme("max", saved_row));
  return !version.empty() && is_before(*poll_, version, earlier[0]);
}

}  // namespace mainstay::adapters::odbc
