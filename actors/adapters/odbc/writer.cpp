// Start reading at apply(). It calls lock_and_find(), then write() if no earlier attempt has left a
// proof, and then commit(). `write_` holds the settings, and a Relation runs SQL on one table.
#include "actors/adapters/odbc/writer.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/odbc/exact_cell.hpp"
#include "actors/adapters/odbc/statement_text.hpp"
#include "actors/adapters/sql/documents.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::odbc {

namespace {

using integration::EffectResult;
using integration::Verdict;

constexpr std::size_t marker_key_bytes_max = 400;
// The maximum number of rows to examine if the collation treats several keys as equal.
constexpr std::size_t similar_rows_max = 100;
// Prefixes for the key column of a marker, which is a row that records a performed operation.
// `no_row_prefix` records that the operation changed no row, so that the warning about this
// survives a crash after the commit. `start_prefix` marks a procedure call that has started.
constexpr std::string_view no_row_prefix = "(no row) ";
constexpr std::string_view start_prefix = "(started) ";

std::vector<std::string> names_in(const Sources& columns, const json::Object& constants,
                                  std::vector<std::string> names = {}) {
  for (const auto& [name, source] : columns) names.push_back(name);
  for (const auto& [name, value] : constants) names.push_back(name);
  return names;
}

}  // namespace

Writer::Writer(const std::string& adapter, const Write& write, const integration::Effect& effect,
               Connection& connection)
    : write_{write},
      effect_{effect},
      connection_{connection},
      operation_id_{hex_of(xxh3_128(adapter + "/" + effect.key))},
      finished_id_{hex_of(xxh3_128(operation_id_))} {}

// --- Values ---

json::Value Writer::value_of(const std::string& source, const json::Value* item) const {
  if (source == "$key") return json::Value::string(effect_.key);
  if (source == "$subject") return json::Value::string(effect_.subject);
  if (source == "$document") return json::Value::string(json::to_text(effect_.document));
  if (source == "$id") return header_id_;
  const json::Value* value = item == nullptr || source.starts_with('/')
                                 ? json::find(effect_.document, source)
                                 : json::find(*item, "/" + source);
  return value != nullptr ? *value : json::Value{};
}

Result<Writer::Values> Writer::values_of(const Relation& table, const Sources& sources,
                                         const json::Value* item) const {
  Values values;
  for (const auto& [column_name, source] : sources) {
    TRY_ASSIGN(Column column, table.column(column_name));
    TRY_ASSIGN(
        Cell cell,
        exact_cell(connection_, fmt::format("column {} of table {}", column.name, table.source()),
                   column, source, value_of(source, item), write_.zone.get()));
    values.columns.push_back(std::move(column));
    values.cells.push_back(std::move(cell));
  }
  return values;
}

// Returns the columns of the operation's main row, with the key column first.
Sources Writer::own_columns() const {
  Sources sources = write_.columns;
  if (write_.key_column.empty()) return sources;
  std::erase(sources, std::pair<std::string, std::string>{write_.key_column, "$key"});
  sources.emplace(sources.begin(), write_.key_column, "$key");
  return sources;
}

Result<Relation> Writer::open_table() const {
  return Relation::open(connection_, write_.table,
                        names_in(write_.columns, write_.constants,
                                 {write_.key_column, write_.id_column,
                                  write_.key_column.empty() ? "" : write_.receipt}));
}

Result<Relation> Writer::open_lines(const LineTable& lines) const {
  return Relation::open(connection_, lines.table, names_in(lines.columns, lines.constants));
}

Result<void> Writer::check_tables() {
  TRY_ASSIGN(dialect_, connection_.open());
  const auto check = [this](const std::string& name, const std::vector<std::string>& columns,
                            const std::string& condition = "") -> Result<void> {
    if (name.empty()) return {};
    TRY_ASSIGN(const Relation table, Relation::open(connection_, name, columns));
    for (const std::string& column : columns)
      if (!column.empty()) TRY(table.column(column));
    if (!condition.empty())
      TRY(table.first_rows({table.columns().front()}, table.filter().with("1 = 0").with(condition),
                           1));
    return check_rollback(name);
  };
  TRY(check(write_.table,
            names_in(write_.columns, write_.constants, {write_.key_column, write_.id_column}),
            write_.replace_where));
  for (const LineTable& lines : write_.lines)
    TRY(check(lines.table, names_in(lines.columns, lines.constants)));
  return check(write_.marker_table, {"operation_id", "operation_key", "content_hash"});
}

// Opens the session, and switches it to ISO dates if a parameter of unknown type holds such a date.
// The database converts these parameters by the session's date format. Other operations keep the
// login's format, on which their statements and procedures may rely.
Result<void> Writer::open_session() {
  TRY_ASSIGN(dialect_, connection_.open());
  std::vector<std::string> sources = write_.lookup_parameters;
  if (write_.procedure.empty() || dialect_->parameter_types.empty())
    sources.insert(sources.end(), write_.parameters.begin(), write_.parameters.end());
  std::string statement;
  for (const std::string& source : sources) {
    const std::string text = sql::value_at(value_of(source, nullptr), "").value_or("");
    const bool has_space = text.find(' ') != std::string::npos;
    if (starts_with_iso_date(text) && (statement.empty() || has_space))
      statement = fmt::format(fmt::runtime(dialect_->iso_dates), has_space ? ' ' : 'T');
  }
  return connection_.open_with(statement);
}

json::Value Writer::receipt_of(const Proof& proof, bool repeated) const {
  json::Value receipt = sql::receipt_of(proof.reference, repeated);
  if (changed_no_row_)
    receipt.set(
        std::string{integration::receipt_warning},
        json::Value::string(
            "the database accepted the operation, but reported that it changed no row. Check the "
            "external system, enter any missing data there, and discard this dead letter. Set "
            "'allow_no_rows' to false to refuse such operations, or to true if they are expected"));
  return receipt;
}

std::string Writer::content_hash() const {
  return hex_of(xxh3_128(json::canonical_text(effect_.document)));
}

std::string Writer::unrelated_text() const {
  return fmt::format(
      "the query in the setting 'lookup' returned rows, but none of them contains the values that "
      "it was given ({}), so it is unknown whether the operation has happened. Make the query "
      "select the columns that it searches",
      fmt::join(write_.lookup_parameters, ", "));
}

// --- Proof that the operation was applied ---

Result<Writer::Proof> Writer::find_proof() {
  if (!write_.key_column.empty())
    return find_row(write_.receipt.empty() ? write_.key_column : write_.receipt);
  if (!write_.lookup.empty()) return find_by_lookup();
  TRY_ASSIGN(Proof marker, find_marker(operation_id_));
  if (marker.is_start) return find_marker(finished_id_);
  return marker;
}

Result<Writer::Proof> Writer::find_row(const std::string& reference) {
  TRY_ASSIGN(const Relation table, open_table());
  TRY_ASSIGN(const Values values, values_of(table, own_columns(), nullptr));
  std::vector<Column> selected = values.columns;
  TRY_ASSIGN(selected.emplace_back(), table.column(reference));
  // If the lines are in the same table, they have the key too, and any row may come first.
  const bool has_siblings = std::ranges::contains(write_.lines, write_.table, &LineTable::table);
  const Filter with_key = table.filter().compare(selected.front(), "=", effect_.key);
  TRY_ASSIGN(const std::vector<Row> rows,
             table.first_rows(selected, with_key, has_siblings ? INT32_MAX : similar_rows_max));
  Proof found;
  for (const Row& row : rows) {
    // Many collations ignore case, but keys that differ in case name different operations.
    if (!holds_value(selected.front(), row.front(), effect_.key)) continue;
    Proof proof{Proof::State::same, row.back().value_or("")};
    for (std::size_t i = 0; i < values.cells.size(); ++i) {
      if (holds_value(selected[i], row[i], values.cells[i])) continue;
      proof.state = Proof::State::other_content;
      if (was_rounded(selected[i], row[i], values.cells[i])) proof.rounded = selected[i].name;
    }
    if (proof.state == Proof::State::same || !has_siblings) return proof;
    found = std::move(proof);
  }
  return found;
}

Result<Writer::Proof> Writer::find_marker(const std::string& marker) {
  TRY_ASSIGN(const Relation table, Relation::open(connection_, write_.marker_table));
  TRY_ASSIGN(const Column id, table.column("operation_id"));
  TRY_ASSIGN(const Column hash, table.column("content_hash"));
  TRY_ASSIGN(const Column key, table.column("operation_key"));
  TRY_ASSIGN(const std::vector<Row> rows,
             table.first_rows(std::vector{hash, key}, table.filter().compare(id, "=", marker), 1));
  if (rows.empty()) return Proof{};
  if (rows.front().back().value_or("").starts_with(no_row_prefix)) changed_no_row_ = true;
  const bool same = holds_value(hash, rows.front().front(), content_hash());
  return Proof{same ? Proof::State::same : Proof::State::other_content, operation_id_, "",
               rows.front().back().value_or("").starts_with(start_prefix)};
}

// Runs the configured lookup query to find out whether the operation was applied. A returned row
// proves this only if it contains the values of all the query's parameters.
Result<Writer::Proof> Writer::find_by_lookup() {
  Statement statement{write_.lookup};
  for (const std::string& source : write_.lookup_parameters) {
    const Cell value = sql::value_at(value_of(source, nullptr), "");
    if (value.value_or("").empty())
      return fail(Errc::invalid_argument,
                  "the setting 'lookup_parameters' needs the document field " + source +
                      ", which is missing or empty");
    statement.parameters.push_back({value});
  }
  TRY_ASSIGN(const Rows found, connection_.run(statement));
  const Column* receipt = find_column(found.columns, write_.receipt);
  if (found.columns.empty() || (receipt == nullptr && !write_.receipt.empty()))
    return fail(Errc::invalid_argument,
                "the setting 'lookup' must be a query, and must select the column that the setting "
                "'receipt' names");
  for (const Row& row : found.rows) {
    const auto is_in_row = [&](const Parameter& wanted) {
      for (std::size_t i = 0; i < row.size(); ++i)
        if (const Cell& cell = row[i];
            cell && holds_value(found.columns[i], canonical(found.columns[i], *cell), wanted.value))
          return true;
      return false;
    };
    if (std::all_of(statement.parameters.begin(), statement.parameters.end(), is_in_row))
      return Proof{
          Proof::State::same,
          row.at(receipt == nullptr ? 0 : static_cast<std::size_t>(receipt - found.columns.data()))
              .value_or("")};
  }
  return Proof{found.rows.empty() ? Proof::State::none : Proof::State::unrelated};
}

Result<std::optional<json::Value>> Writer::lookup() {
  TRY(open_session());
  TRY_ASSIGN(const Proof proof, find_proof());
  if (proof.state == Proof::State::unrelated) return fail(Errc::invalid_argument, unrelated_text());
  // If the key exists with different content, nothing is returned. The hub then retries, and
  // apply() reports the conflict.
  if (proof.state != Proof::State::same) return std::optional<json::Value>{};
  return std::optional{receipt_of(proof, true)};
}

Result<bool> Writer::has_key() {
  TRY(open_session());
  TRY_ASSIGN(const Proof proof, find_proof());
  return proof.state == Proof::State::same || proof.state == Proof::State::other_content;
}

// --- Writing ---

Result<void> Writer::check_rollback(const std::string& table) {
  // A write of a single row without a marker row or line items is atomic, so it needs no rollback.
  if (dialect_->lacks_rollback.empty() || (write_.marker_table.empty() && write_.lines.empty()))
    return {};
  TRY_ASSIGN(const Rows found, connection_.run({std::string{dialect_->lacks_rollback}, {{table}}}));
  if (found.rows.empty()) return {};
  return fail(Errc::invalid_argument,
              fmt::format("table {} uses the storage engine {}, which cannot roll back, so a crash "
                          "could leave the operation half done. Use InnoDB, or write a single row "
                          "with 'key_column'",
                          table, found.rows.front().at(0).value_or("")));
}

Result<std::vector<Row>> Writer::read_counter(std::string_view query) {
  if (query.empty()) return std::vector<Row>{};
  TRY_ASSIGN(Rows result, connection_.run({std::string{query}}));
  return std::move(result.rows);
}

// Appends the constants to `values`, and checks that each column's character set can store its
// text.
Result<void> Writer::complete(const Relation& table, Values& values,
                              const json::Object& constants) const {
  for (const auto& [name, value] : constants) {
    TRY_ASSIGN(const Column column, table.column(name));
    values.columns.push_back(column_for(column, value));
    values.cells.emplace_back(value.text());
  }
  for (std::size_t i = 0; i < values.columns.size() && !dialect_->stored_characters.empty(); ++i) {
    Column& column = values.columns[i];
    const std::string value = values.cells[i].value_or("");
    if (!column.narrow || is_ascii(value)) continue;
    // The value is bound as Unicode. A non-Unicode (narrow) parameter would be converted to another
    // character set on its way to the column.
    column.narrow = false;
    TRY_ASSIGN(const bool fits, table.can_store(column, value));
    if (!fits)
      return fail(
          Errc::invalid_argument,
          fmt::format("the character set of column {} of table {} cannot store the text '{}'",
                      column.name, table.source(), beginning_of(value, marker_key_bytes_max)));
  }
  return {};
}

Result<Cell> Writer::insert(const Relation& table, Values values, const json::Object& constants,
                            const std::string& id_column) {
  TRY(complete(table, values, constants));
  TRY_ASSIGN(const std::vector<Row> before, read_counter(write_counter_));
  TRY_ASSIGN(Inserted inserted, table.insert(values.columns, values.cells, id_column));
  // The database may report that it inserted no row. That is acceptable for the table with the
  // operation's key column or marker row, because write() reads that row back anyway.
  const bool is_read_back =
      table.source() == (write_.key_column.empty() ? write_.marker_table : write_.table);
  if (inserted.rows != 0 || is_read_back || write_.allow_no_rows == true)
    return std::move(inserted.id);
  changed_no_row_ = true;
  TRY_ASSIGN(const std::vector<Row> after, read_counter(write_counter_));
  // The INSERT reported no row. If the counter of written rows has changed anyway, a trigger has
  // stored the row in another table. The operation then succeeds with a warning, unless
  // 'allow_no_rows' is false.
  if (before != after && !write_.allow_no_rows.has_value()) return Cell{};
  return fail(Errc::invalid_argument,
              fmt::format("the database did not insert the row into table {}. Check the table's "
                          "triggers and rules, or set 'allow_no_rows = true' if this is expected",
                          table.source()));
}

Result<void> Writer::insert_header() {
  TRY_ASSIGN(const Relation table, open_table());
  TRY_ASSIGN(Values own, values_of(table, own_columns(), nullptr));
  const bool has_key = !write_.key_column.empty();
  TRY_ASSIGN(const Cell returned,
             insert(table, std::move(own), write_.constants, has_key ? "" : write_.id_column));
  if (write_.id_column.empty()) return {};
  TRY_ASSIGN(const Column column, table.column(write_.id_column));
  // The generated ID is read from the inserted row, which is found by its key or by the returned
  // ID.
  std::string id;
  if (has_key) {
    TRY_ASSIGN(const Proof row, find_row(write_.id_column));
    id = row.reference;
  } else if (returned) {
    TRY_ASSIGN(const std::vector<Row> rows,
               table.first_rows({column}, table.filter().compare(column, "=", *returned), 1));
    if (!rows.empty()) id = rows[0].at(0).value_or("");
  }
  header_id_ = to_json(column, id);
  if (!id.empty()) return {};
  return fail(Errc::invalid_argument,
              fmt::format("the database did not generate a value for column {} of table {}. Check "
                          "the setting 'id_column'",
                          column.name, write_.table));
}

Result<void> Writer::insert_rows() {
  TRY(check_rollback(write_.table));
  for (const LineTable& lines : write_.lines) TRY(check_rollback(lines.table));
  TRY_ASSIGN(const bool is_replaced, replace_header());
  if (!is_replaced) TRY(insert_header());
  // Lines are deleted in reverse table order, because a later table may refer to an earlier one.
  for (auto lines = write_.lines.rbegin(); lines != write_.lines.rend(); ++lines)
    if (!lines->header.empty()) TRY(delete_lines(*lines, is_replaced));
  for (const LineTable& lines : write_.lines) {
    const json::Value* items = json::find(effect_.document, lines.each);
    if (items == nullptr || !items->is(json::Type::array))
      return fail(Errc::invalid_argument, fmt::format("the document has no array {} for table {}",
                                                      lines.each, lines.table));
    TRY_ASSIGN(const Relation line_table, open_lines(lines));
    for (std::size_t i = lines.skipped; i < items->items().size(); ++i) {
      TRY_ASSIGN(Values values, values_of(line_table, lines.columns, &items->items()[i]));
      TRY(insert(line_table, std::move(values), lines.constants));
    }
  }
  return {};
}

Result<void> Writer::insert_marker(const std::string& marker, std::string_view prefix) {
  TRY_ASSIGN(const Relation table, Relation::open(connection_, write_.marker_table));
  const std::string key = beginning_of(std::string{prefix} + effect_.key, marker_key_bytes_max);
  TRY(insert(table, {},
             {{"operation_id", json::Value::string(marker)},
              {"operation_key", json::Value::string(key)},
              {"content_hash", json::Value::string(content_hash())}}));
  return {};
}

Result<void> Writer::call() {
  Rows types;
  if (!write_.procedure.empty() && !dialect_->parameter_types.empty()) {
    TRY_ASSIGN(types,
               connection_.run({std::string{dialect_->parameter_types}, {{write_.procedure}}}));
  }
  Statement statement{write_.statement};
  std::vector<std::string> placeholders;
  for (std::size_t i = 0; i < write_.parameters.size(); ++i) {
    const std::string& source = write_.parameters[i];
    const std::string target = fmt::format(
        "parameter {} of {}", i + 1, write_.procedure.empty() ? "the statement" : write_.procedure);
    const std::string type = i < types.rows.size() ? types.rows[i].at(0).value_or("") : "";
    Column column = column_of("", type);
    if (!dialect_->declared_types.empty()) column.declared = type;
    // SQL Server's smalldatetime is checked as a timestamp only if the value is an ISO date.
    if (type == "smalldatetime" &&
        starts_with_iso_date(sql::value_at(value_of(source, nullptr), "").value_or(""))) {
      column = column_of("", "timestamp(0)");
      column.declared = type;
    }
    TRY_ASSIGN(const Cell cell, exact_cell(connection_, target, column, source,
                                           value_of(source, nullptr), write_.zone.get()));
    statement.parameters.push_back(parameter_of(column, cell));
    placeholders.push_back(placeholder(*dialect_, column));
    // A non-Unicode parameter would silently lose characters, so the text is converted once as a
    // test.
    if (!column.narrow || dialect_->stored_characters.empty() || is_ascii(cell.value_or("")))
      continue;
    TRY_ASSIGN(const Rows echo, connection_.run({"select cast(? as varchar(max))", {{cell}}}));
    if (echo.rows.at(0).at(0) != cell)
      return fail(Errc::invalid_argument,
                  fmt::format("the character set of {} cannot store the document field {}", target,
                              source));
  }
  if (!write_.procedure.empty())
    statement.sql =
        fmt::format(fmt::runtime(dialect_->call), fmt::arg("name", write_.procedure),
                    fmt::arg("parameters", fmt::format("{}", fmt::join(placeholders, ", "))));
  TRY_ASSIGN(const Rows result, connection_.run(statement));
  return check_row_count(result);
}

// Decides what it means if the configured statement changed no row. The result is success, success
// with a warning (`changed_no_row_`), or an error.
Result<void> Writer::check_row_count(const Rows& result) {
  // `has_rows` is true if the statement had an effect. The reported row count decides this. If
  // there is only a result set without a count, any returned row suffices.
  const bool has_rows =
      result.columns.empty() || result.affected >= 0 ? result.affected != 0 : !result.rows.empty();
  if (has_rows || write_.allow_no_rows == true || !counts_rows(write_.statement) ||
      always_leaves_row(write_.statement))
    return {};
  if (!write_.allow_no_rows.has_value() && is_idempotent(write_.statement)) return {};
  // Adapter definitions that do not set 'allow_no_rows' must keep working. For them, only a plain
  // UPDATE that changed no row fails. Other statements succeed with a warning.
  const bool is_plain_update =
      result.affected == 0 && lower(trimmed(write_.statement, " \t\r\n")).starts_with("update");
  changed_no_row_ = !is_plain_update && !write_.allow_no_rows.has_value();
  if (changed_no_row_) return {};
  return fail(
      Errc::invalid_argument,
      fmt::format(
          "the SQL in the setting 'statement' changed no row. Create the row that it needs and "
          "retry the operation, or set 'allow_no_rows = true' if this is expected{}",
          dialect_->name == "mysql"
              ? ". To count a row that already has the new values, add OPTION=2 to "
                "the setting 'connection'"
              : ""));
}

// Returns true if the call needs one marker before it and one after it. A procedure that commits by
// itself also commits the first marker, and may fail afterwards. Only the second marker proves that
// it finished.
//
// The first marker has the operation's own ID, which is the only marker that release 0.6 checks. A
// node on that release therefore does not repeat the call either.
bool Writer::needs_two_markers() const {
  return dialect_->procedures_may_commit && write_.table.empty() && !write_.marker_table.empty() &&
         (!counts_rows(write_.statement) ||
          from_keyword(write_.statement).find(';') != std::string::npos);
}

// Writes the start marker and calls the procedure. The outcome is uncertain, and needs an operator,
// if an earlier attempt left only a start marker, or if the procedure ran a ROLLBACK.
Result<void> Writer::call_with_start_marker() {
  TRY_ASSIGN(const Proof earlier, find_marker(operation_id_));
  if (earlier.state == Proof::State::none) {
    TRY(insert_marker(operation_id_, start_prefix));
    TRY_ASSIGN(const std::vector<Row> before, read_counter(dialect_->rollback_count));
    TRY(call());
    TRY_ASSIGN(const std::vector<Row> after, read_counter(dialect_->rollback_count));
    TRY_ASSIGN(const Proof started, find_marker(operation_id_));
    if (started.state == Proof::State::none)
      return fail(Errc::invalid_argument,
                  "the procedure rolled the transaction back without raising an error");
    if (before == after) return {};
  }
  return fail(Errc::invalid_argument,
              fmt::format("the procedure uses a transaction of its own, and its call was "
                          "interrupted, failed or rolled back. Check whether the external system "
                          "has the operation. If it does, discard this dead letter. Otherwise, run "
                          "`delete from {} where operation_id = '{}'` and replay it",
                          write_.marker_table, operation_id_));
}

// Begins the transaction, locks the operation's key, and searches for the proof of an earlier
// attempt. Taking the lock waits for any such attempt whose COMMIT the server has not executed yet.
Result<Writer::Proof> Writer::lock_and_find() {
  TRY(open_session());
  TRY(connection_.begin());
  TRY_ASSIGN(const Rows taken, connection_.run({std::string{dialect_->lock}, {{operation_id_}}}));
  if (!taken.columns.empty() && (taken.rows.empty() || taken.rows.front().at(0) != "1"))
    return fail(Errc::unavailable,
                "an earlier attempt of this operation is still running in the database");
  return find_proof();
}

Result<Writer::Proof> Writer::write() {
  const bool has_marker = !write_.marker_table.empty();
  if (has_marker) TRY(check_rollback(write_.marker_table));
  if (!write_.table.empty())
    TRY(insert_rows());
  else
    TRY(needs_two_markers() ? call_with_start_marker() : call());
  if (has_marker)
    TRY(insert_marker(needs_two_markers() ? finished_id_ : operation_id_,
                      changed_no_row_ ? no_row_prefix : ""));
  TRY_ASSIGN(Proof proof, find_proof());
  if (!proof.rounded.empty())
    return fail(Errc::invalid_argument,
                fmt::format("column {} of table {} would round the value. Round it in the mapping",
                            proof.rounded, write_.table));
  if (proof.state == Proof::State::unrelated) return fail(Errc::invalid_argument, unrelated_text());
  if (proof.state != Proof::State::none) return proof;
  return fail(Errc::invalid_argument,
              "the adapter rolled the operation back, because it cannot find what it has just "
              "written, so a retry would write it twice. Check the setting 'key_column', 'lookup' "
              "or 'marker_table', and check that no trigger or procedure deletes the row or ends "
              "the transaction");
}

// Ends a failed attempt and returns its result. Closing the connection rolls back and releases the
// lock.
EffectResult Writer::failed(const Error& error) {
  connection_.close();
  if (error.code == Errc::invalid_argument || error.code == sql::lacks_zone)
    return sql::unwritable(error);
  return EffectResult::failed(Verdict::transient, error.message);
}

EffectResult Writer::commit(EffectResult result) {
  const auto committed = connection_.commit();
  if (!committed)
    return EffectResult::failed(
        committed.error().code == Errc::invalid_argument ? Verdict::refused : Verdict::unknown,
        committed.error().message);
  if (dialect_->unlock.empty()) return result;
  if (!connection_.run({std::string{dialect_->unlock}, {{operation_id_}}})) connection_.close();
  return result;
}

EffectResult Writer::apply(MonotonicTime deadline) {
  const auto before = lock_and_find();
  if (!before) return failed(before.error());
  switch (before->state) {
    case Proof::State::same:
      return commit(EffectResult::done(receipt_of(*before, true)));
    case Proof::State::other_content:
      return commit(sql::key_taken(write_.marker_table.empty() ? write_.table : write_.marker_table,
                                   before->reference, effect_.key));
    case Proof::State::unrelated:
      return commit(EffectResult::failed(Verdict::unparsable, unrelated_text()));
    case Proof::State::none:
      break;
  }
  const auto written = write();
  if (!written) {
    EffectResult result = failed(written.error());
    // PostgreSQL reports zero rows whether a trigger drops the row or stores it elsewhere.
    // Distinguishing the two takes extra queries for each row (`write_counter_`), so they are
    // enabled only after such a failure, and the operation is tried once more.
    if (std::exchange(changed_no_row_, false) && write_counter_ != dialect_->write_count) {
      write_counter_ = dialect_->write_count;
      return apply(deadline);
    }
    // On Oracle, the user may lack the privilege to take the lock. A unique index may then have
    // rejected this write because an earlier attempt has just committed the same operation. If the
    // lookup finds that attempt, the failure counts as transient, and the retry finds it too.
    if (dialect_->name == "oracle" && result.verdict == Verdict::refused &&
        lookup().value_or(std::nullopt))
      result.verdict = Verdict::transient;
    return result;
  }
  // A late COMMIT is normally safe, because another attempt waits for the lock or the marker and
  // then finds the proof. On Oracle, the user may lack the privilege to take the lock. Without a
  // marker table, the deadline is therefore enforced there.
  if (sys::monotonic_now() > deadline && dialect_->name == "oracle" && write_.marker_table.empty())
    return failed({Errc::deadline_exceeded,
                   "the adapter rolled the operation back, because it took longer than the setting "
                   "'call_timeout' allows"});
  return commit(EffectResult::done(receipt_of(*written, false)));
}

}  // namespace mainstay::adapters::odbc
