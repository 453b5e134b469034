#include "actors/adapters/odbc/polled_table.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "runtime/integration/hub/letters/letter_size.hpp"

namespace mainstay::adapters::odbc {

namespace {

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

// A message ID is the type and the parts of the key, joined by "/". It can be taken apart again.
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
  TRY_ASSIGN(Relation relation, Relation::open(connection, poll.table));
  PolledTable table{std::move(relation), poll};
  if (!poll.column.empty()) TRY(table.check_polling_column());
  TRY(table.choose_columns());
  return table;
}

Result<void> PolledTable::check_polling_column() {
  TRY_ASSIGN(column_, relation_.column(poll_->column));
  const bool by_version = poll_->mode == PollMode::version;
  // Not every driver tells SQL Server's rowversion from other binary columns.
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

std::size_t PolledTable::place_of(const Column& column) {
  for (std::size_t i = 0; i < selected_.size(); ++i)
    if (selected_[i].name == column.name) return i;
  selected_.push_back(column.name == column_.name ? column_ : column);
  return selected_.size() - 1;
}

Result<void> PolledTable::choose_columns() {
  // A row then has the same document before and after it is marked, and a resync recognizes it.
  const bool hides_status = !poll_->done.empty() && poll_->pending.size() == 1;
  if (poll_->columns.empty())
    for (const Column& column : relation_.columns())
      if (!hides_status || column.name != column_.name) place_of(column);
  for (const std::string& name : poll_->columns) {
    TRY_ASSIGN(const Column column, relation_.column(name));
    place_of(column);
  }
  document_columns_ = selected_.size();
  for (const std::string& name : poll_->key) {
    TRY_ASSIGN(const Column column, relation_.column(name));
    key_places_.push_back(place_of(column));
    keys_.push_back(selected_[key_places_.back()]);
  }
  if (!poll_->column.empty()) column_place_ = place_of(column_);
  if (poll_->subject.empty()) return {};
  TRY_ASSIGN(const Column subject, relation_.column(poll_->subject));
  subject_place_ = place_of(subject);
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

Failure PolledTable::key_is_ambiguous(const std::vector<std::string>& key) const {
  return fail(Errc::invalid_argument,
              fmt::format("{} has several rows with the key ({}) = ({}). The key must identify one "
                          "row, or rows would be skipped. Correct the rows or the setting 'key'",
                          poll_->table, fmt::join(poll_->key, ", "), fmt::join(key, ", ")));
}

Result<PolledRow> PolledTable::row_of(const Row& row) const {
  PolledRow polled;
  json::Object fields;
  for (std::size_t i = 0; i < document_columns_; ++i)
    fields.emplace_back(selected_[i].name, to_json(selected_[i], row.at(i)));
  for (const std::size_t place : key_places_) {
    const Cell& cell = row.at(place);
    if (!cell)
      return fail(Errc::invalid_argument,
                  fmt::format("{} has a row whose key column {} is NULL. Correct the row, or "
                              "exclude it with the setting 'where'",
                              poll_->table, selected_[place].name));
    polled.key.push_back(*cell);
  }
  integration::RawMessage& message = polled.message;
  message.id = message_id(poll_->type, polled.key);
  message.type = poll_->type;
  if (subject_place_) message.subject = row.at(*subject_place_).value_or("");
  message.body = json::to_text(json::Value::object(std::move(fields)));
  message.version = integration::state_version(message.body);
  if (!integration::fits_in_letter(message.body)) integration::set_kept_in(message, poll_->table);
  return polled;
}

Result<RowPage> PolledTable::page(Filter filter, RowOrder order,
                                  const std::vector<std::string>& after,
                                  std::size_t rows_max) const {
  // The polling column may be a key column, and SQL Server rejects sorting by a column twice.
  std::vector<std::size_t> places = key_places_;
  if (order == RowOrder::by_column) {
    std::erase(places, column_place_);
    places.insert(places.begin(), column_place_);
  }
  std::vector<Column> sorted;
  sorted.reserve(places.size());
  for (const std::size_t place : places) sorted.push_back(selected_[place]);
  // One more row shows whether there is a next page, and whether the page ends within one key.
  TRY_ASSIGN(const std::vector<Row> rows,
             relation_.first_rows(selected_, filter.after(sorted, after), sorted, rows_max + 1));
  RowPage page;
  for (const Row& row : rows) {
    TRY_ASSIGN(PolledRow polled, row_of(row));
    if (!page.rows.empty() && page.rows.back().key == polled.key)
      return key_is_ambiguous(polled.key);
    page.rows.push_back(std::move(polled));
  }
  if (rows.size() <= rows_max) return page;
  page.rows.pop_back();
  for (const std::size_t place : places)
    page.after.push_back(rows[rows_max - 1].at(place).value_or(""));
  return page;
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
  TRY_ASSIGN(const Row row, relation_.aggregate(expressions, filter));
  return Survey{row.front().value_or(""), row.back().value_or(""), {}};
}

Result<Behind> PolledTable::behind(const std::string& start) const {
  if (start.empty()) return Behind{};
  const std::string name = qualified(relation_.dialect(), column_);
  Behind behind;
  // Some databases use an index only for one aggregate at a time.
  for (const auto& [function, value] :
       {std::pair{"min(", &behind.lowest}, std::pair{"max(", &behind.highest}}) {
    TRY_ASSIGN(const Row row, relation_.aggregate({{function + name + ")", column_}},
                                                  relation_.filter().compare(column_, "<", start)));
    *value = row.at(0).value_or("");
  }
  if (behind.highest.empty()) return behind;
  TRY_ASSIGN(const Row row,
             relation_.aggregate({{"count(*)", column_of("", "bigint")}},
                                 relation_.filter().compare(column_, "=", behind.highest)));
  const std::string count = row.at(0).value_or("");
  std::from_chars(count.data(), count.data() + count.size(), behind.at_highest);
  return behind;
}

Result<void> PolledTable::mark(const std::vector<std::string>& key,
                               const std::string& version) const {
  const Filter pending = with_key(filter().one_of(column_, poll_->pending), key);
  TRY_ASSIGN(const std::vector<Row> rows, relation_.locked_rows(selected_, pending));
  if (rows.empty()) return {};
  if (rows.size() > 1) return key_is_ambiguous(key);
  TRY_ASSIGN(const PolledRow now, row_of(rows.front()));
  if (now.message.version != version) return {};
  TRY_ASSIGN(const std::int64_t affected, relation_.update(column_, poll_->done, pending));
  if (affected != 0) return {};
  return fail(Errc::invalid_argument,
              fmt::format("the database did not update column {} of the row ({}) in {}. Check the "
                          "table's triggers and the privileges of the adapter's user",
                          column_.name, fmt::join(key, ", "), poll_->table));
}

}  // namespace mainstay::adapters::odbc
