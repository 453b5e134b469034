#include "actors/adapters/odbc/relation.hpp"

#include <charconv>
#include <set>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters::odbc {

namespace {

constexpr std::size_t padded_length_max = 1000;  // Oracle's limit for NCHAR.
// The maximum number of bytes that can_store() checks in one query.
constexpr std::size_t checked_bytes_max = 1000;

// Returns the exact double value of a float. MySQL compares a FLOAT column as a double, and the
// FLOAT 0.1 is not equal to the double 0.1.
std::string widened_float(const std::string& text) {
  float value = 0;
  const char* const end = text.data() + text.size();
  const auto [next, error] = std::from_chars(text.data(), end, value);
  return error == std::errc{} && next == end ? fmt::format("{}", static_cast<double>(value)) : text;
}

}  // namespace

std::string qualified(const Dialect& dialect, const Column& column) {
  return "t." + quoted_name(dialect, column.name);
}

const Column* find_column(const std::vector<Column>& columns, std::string_view name) {
  for (const Column& column : columns)
    if (column.name == name) return &column;
  for (const Column& column : columns)
    if (lower(column.name) == lower(name)) return &column;
  return nullptr;
}

// Returns a MySQL expression that gives the Unix time of a TIMESTAMP near the end of daylight
// saving time, and NULL otherwise. It converts the instants two hours before and after the value to
// local time. The two local times are less than four hours (14400 s) apart only if the clocks go
// back in between.
Expression repeated_instant(const Dialect& dialect, const Column& column) {
  return {fmt::format("if(timestampdiff(second, from_unixtime({0} - 7200), from_unixtime({0} + "
                      "7200)) < 14400, {0}, null)",
                      "unix_timestamp(" + qualified(dialect, column) + ")"),
          column_of("", "numeric")};
}

std::vector<Expression> expressions_of(const Dialect& dialect, const std::vector<Column>& columns) {
  std::vector<Expression> expressions;
  expressions.reserve(columns.size());
  for (const Column& column : columns) expressions.push_back({qualified(dialect, column), column});
  return expressions;
}

// Builds the ORDER BY clause. The order must agree with the comparisons of Filter::after(), or
// pages would skip rows. MySQL sorts an ENUM or SET by member number but compares it as text, so
// concat() turns it into text.
std::string order_by(const Dialect& dialect, const std::vector<Column>& columns) {
  std::string sorted;
  for (const Column& column : columns) {
    const std::string name = qualified(dialect, column);
    sorted += sorted.empty() ? " order by " : ", ";
    sorted += has_members(column) ? "concat(" + name + ")" : name;
  }
  return sorted;
}

// --- Filters ---

std::string Filter::bound(const Column& column, const std::string& value) {
  const bool widens = column.type == "real" && !dialect_->float_as_double.empty();
  parameters_.push_back(parameter_of(column, widens ? widened_float(value) : value));
  if (dialect_->pads_parameters || !is_padded(column) || 2 * value.size() >= padded_length_max)
    return placeholder(*dialect_, column);
  // The column is a space-padded CHAR in Oracle, which ignores padding only if both sides have a
  // fixed length. The parameter is therefore cast to a CHAR that is long enough for it. Oracle
  // treats "" as NULL, so an empty value is sent as a space.
  if (value.empty()) parameters_.back().value = " ";
  return fmt::format("cast(? as {}char({}))", column.narrow ? "" : "n", 2 * value.size() + 1);
}

Filter& Filter::with(const std::string& condition) {
  if (!condition.empty()) sql_ += (sql_.empty() ? "(" : " and (") + condition + ")";
  return *this;
}

Filter& Filter::compare(const Column& column, std::string_view sign, const std::string& value) {
  return with(fmt::format("{} {} {}", qualified(*dialect_, column), sign, bound(column, value)));
}

Filter& Filter::is_null(const Column& column, bool null) {
  return with(qualified(*dialect_, column) + (null ? " is null" : " is not null"));
}

Filter& Filter::is_null_or_below(const Column& column, const std::string& value) {
  return with(
      fmt::format("{0} is null or {0} < {1}", qualified(*dialect_, column), bound(column, value)));
}

Filter& Filter::among(const std::vector<Column>& columns,
                      const std::vector<std::vector<std::string>>& keys) {
  // A key of one column gives "a in (?, ?)". A composite key gives "a = ? and b = ? or a = ? and b
  // = ?".
  const bool is_simple = columns.size() == 1;
  std::vector<std::string> tests;
  for (const std::vector<std::string>& key : keys) {
    std::string& test = tests.emplace_back();
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!is_simple) test += (i == 0 ? "" : " and ") + qualified(*dialect_, columns[i]) + " = ";
      test += bound(columns[i], key.at(i));
    }
  }
  if (!is_simple) return with(fmt::format("{}", fmt::join(tests, " or ")));
  return with(fmt::format("{} in ({})", qualified(*dialect_, columns[0]), fmt::join(tests, ", ")));
}

Filter& Filter::one_of(const Column& column, const std::vector<std::string>& values) {
  std::vector<std::string> tests;
  for (const std::string& value : values) {
    const std::string name = qualified(*dialect_, column);
    if (value.empty()) tests.push_back(name + " is null");
    // The test for "" is added only for text columns. PostgreSQL rejects an empty string for an
    // enum, and SQL Server for a UUID.
    if (!value.empty() || column.type.starts_with("character") || column.type == "text" ||
        column.type.ends_with("citext"))
      tests.push_back(name + " = " + bound(column, value));
  }
  return with(fmt::format("{}", fmt::join(tests, " or ")));
}

Filter& Filter::after(const std::vector<Column>& columns, const std::vector<std::string>& values) {
  if (values.empty()) return *this;
  if (dialect_->compares_rows) {
    std::vector<std::string> names;
    std::vector<std::string> placeholders;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      names.push_back(qualified(*dialect_, columns[i]));
      placeholders.push_back(bound(columns[i], values.at(i)));
    }
    return with(fmt::format("({}) > ({})", fmt::join(names, ", "), fmt::join(placeholders, ", ")));
  }
  // A local time in the hour that repeats when daylight saving time ends is ambiguous. MySQL sorts
  // it by the underlying instant, so it is compared by its Unix time from the second half of
  // `values`.
  const auto has_instant = [&](std::size_t i) {
    return columns.size() + i < values.size() && !values[columns.size() + i].empty();
  };
  const auto compared = [&](std::size_t i, const char* sign) {
    const std::string name = qualified(*dialect_, columns[i]);
    if (!has_instant(i)) return name + sign + bound(columns[i], values.at(i));
    return "unix_timestamp(" + name + ")" + sign +
           bound(column_of("", "numeric"), values[columns.size() + i]);
  };
  // Builds the condition a >= ? and (a > ? or (a = ? and (b > ?))). The first test is redundant,
  // but lets the database seek in an index. For an ambiguous time, it starts two hours early to
  // cover both occurrences.
  if (has_instant(0))
    with(fmt::format("{} >= cast({} as datetime) - interval 2 hour",
                     qualified(*dialect_, columns[0]), bound(columns[0], values[0])));
  else if (columns.size() > 1)
    compare(columns.front(), ">=", values.front());
  std::string test;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    test += compared(i, " > ");
    if (i + 1 < columns.size()) test += " or (" + compared(i, " = ") + " and (";
  }
  return with(test + std::string(2 * (columns.size() - 1), ')'));
}

// --- Relations ---

Result<Relation> Relation::open(Connection& connection, const std::string& source,
                                const std::vector<std::string>& needed) {
  TRY_ASSIGN(const Dialect* dialect, connection.open());
  Relation relation{connection, *dialect, source};
  // The catalog (the database's system tables) supplies the exact spelling of the needed columns. A
  // query that returns no rows then makes the driver describe them, and apply_catalog() refines
  // these descriptions.
  TRY_ASSIGN(const Rows catalog, relation.read_catalog());
  for (const Row& row : catalog.rows) relation.columns_.push_back({row.at(0).value_or(""), ""});
  std::set<std::string> names;
  for (const std::string& name : needed) {
    if (name.empty() || catalog.rows.empty()) continue;
    TRY_ASSIGN(const Column column, relation.column(name));
    names.insert(qualified(*dialect, column));
  }
  if (names.empty()) names.insert("*");
  TRY_ASSIGN(Rows empty, connection.run({fmt::format("select {} from {} t where 1 = 0",
                                                     fmt::join(names, ", "), source)}));
  relation.columns_ = std::move(empty.columns);
  relation.apply_catalog(catalog);
  return relation;
}

Result<Rows> Relation::read_catalog() const {
  if (source_.starts_with('(')) return Rows{};
  if (!dialect_->declared_types.empty())
    return connection_->run({std::string{dialect_->declared_types} + source_});
  if (dialect_->column_types.empty()) return Rows{};
  return connection_->run({std::string{dialect_->column_types}, {{source_}}});
}

// Refines the driver's column types with the catalog's rows, which start with a name and a type. On
// MySQL (`declares`), the type is stored as Column::declared, and the last cell shows
// AUTO_INCREMENT. Elsewhere, the type replaces the driver's.
void Relation::apply_catalog(const Rows& catalog) {
  const bool declares = !dialect_->declared_types.empty();
  for (Column& column : columns_) {
    // If the relation is a query instead of a table, the catalog has no types for it, and any text
    // column may be an ENUM. All of them are marked as ENUMs, so that order_by() sorts them as
    // text.
    if (declares && catalog.rows.empty() && column.type.starts_with("character"))
      column.declared = "enum()";
    for (const Row& row : catalog.rows) {
      if (row.size() < 2 || row[0] != column.name) continue;
      // MySQL 8 returns the type as binary data, which the driver wrapper gives as hexadecimal.
      // parameter_of() converts that back to the original bytes.
      const std::string type = parameter_of(catalog.columns.at(1), row[1]).value.value_or("");
      if (declares) {
        column.declared = type;
        column.auto_increments = row.back().value_or("").starts_with("auto_increment");
      } else {
        const bool nullable = column.nullable;
        column = column_of(column.name, type);
        column.nullable = nullable;
      }
    }
  }
}

Result<Column> Relation::column(std::string_view name) const {
  if (const Column* found = find_column(columns_, name)) return *found;
  std::string names;
  for (const Column& column : columns_) names += (names.empty() ? "" : ", ") + column.name;
  return fail(
      Errc::invalid_argument,
      fmt::format("{} has no column '{}'. Its columns are: {}",
                  source_.starts_with('(') ? "the query" : "table " + source_, name, names));
}

Result<std::vector<Row>> Relation::select(std::string_view pattern,
                                          const std::vector<Expression>& expressions,
                                          const Statement& rest, std::size_t rows_max,
                                          const std::string& before) const {
  std::string list;
  for (std::size_t i = 0; i < expressions.size(); ++i)
    list += fmt::format("{}{} as c{}", i == 0 ? "" : ", ",
                        as_text(*dialect_, expressions[i].like, expressions[i].sql), i);
  const std::string query = fmt::format(fmt::runtime(pattern), fmt::arg("columns", list),
                                        fmt::arg("source", before + source_),
                                        fmt::arg("rest", rest.sql), fmt::arg("rows", rows_max));
  TRY_ASSIGN(Rows result, connection_->run({query, rest.parameters}));
  for (Row& row : result.rows)
    for (std::size_t i = 0; i < expressions.size(); ++i)
      if (Cell& cell = row.at(i)) cell = canonical(expressions[i].like, *std::move(cell));
  return std::move(result.rows);
}

Result<std::vector<Row>> Relation::first_rows(const std::vector<Column>& columns,
                                              const Filter& filter, std::size_t rows_max) const {
  return select(dialect_->limited, expressions_of(*dialect_, columns),
                {filter.clause(), filter.parameters()}, rows_max);
}

Result<std::vector<Row>> Relation::locked_rows(const std::vector<Column>& columns,
                                               const Filter& filter) const {
  return select(dialect_->locking, expressions_of(*dialect_, columns),
                {filter.clause(), filter.parameters()});
}

Result<Row> Relation::aggregate(const std::vector<Expression>& expressions,
                                const Filter& filter) const {
  TRY_ASSIGN(std::vector<Row> rows, select("select {columns} from {source} t{rest}", expressions,
                                           {filter.clause(), filter.parameters()}));
  return std::move(rows.at(0));
}

Result<void> Relation::remove(const Filter& filter) const {
  TRY(connection_->run({fmt::format(fmt::runtime(dialect_->remove), fmt::arg("source", source_),
                                    fmt::arg("rest", filter.clause())),
                        filter.parameters()}));
  return {};
}

Result<std::int64_t> Relation::update(const std::vector<Column>& columns, const Row& values,
                                      const Filter& filter) const {
  Statement statement;
  std::string change;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    change += fmt::format("{}{} = {}", i == 0 ? "" : ", ", quoted_name(*dialect_, columns[i].name),
                          placeholder(*dialect_, columns[i]));
    statement.parameters.push_back(parameter_of(columns[i], values.at(i)));
  }
  statement.sql = fmt::format(fmt::runtime(dialect_->update), fmt::arg("source", source_),
                              fmt::arg("change", change), fmt::arg("rest", filter.clause()));
  statement.parameters.insert(statement.parameters.end(), filter.parameters().begin(),
                              filter.parameters().end());
  TRY_ASSIGN(const Rows result, connection_->run(statement));
  return result.affected;
}

Result<Inserted> Relation::insert(const std::vector<Column>& columns, const Row& values,
                                  const std::string& id_column) const {
  std::vector<std::string> names;
  std::vector<std::string> placeholders;
  Statement statement;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    names.push_back(quoted_name(*dialect_, columns[i].name));
    placeholders.push_back(placeholder(*dialect_, columns[i]));
    statement.parameters.push_back(parameter_of(columns[i], values.at(i)));
  }
  Column id;
  if (!id_column.empty()) {
    TRY_ASSIGN(id, column(id_column));
  }
  // The INSERT itself must return the generated ID, except for MySQL's AUTO_INCREMENT, whose value
  // is queried afterwards.
  const bool returns = !id_column.empty() && !id.auto_increments;
  if (returns && dialect_->insert_returning.empty())
    return fail(Errc::invalid_argument,
                "on this database, the setting 'id_column' requires 'key_column'");
  statement.sql = fmt::format(
      fmt::runtime(returns ? dialect_->insert_returning : "insert into {into} values ({values})"),
      fmt::arg("into", fmt::format("{} ({})", source_, fmt::join(names, ", "))),
      fmt::arg("values", fmt::format("{}", fmt::join(placeholders, ", "))),
      fmt::arg("id", quoted_name(*dialect_, id.name)));
  // Resets last_insert_id(). If a trigger sets the ID, it would otherwise return the ID of an
  // earlier row.
  if (id.auto_increments) TRY(connection_->run({"do last_insert_id(0)"}));
  TRY_ASSIGN(Rows result, connection_->run(statement));
  Inserted inserted{result.affected, std::nullopt};
  if (id.auto_increments) {
    TRY_ASSIGN(result, connection_->run({"select cast(nullif(last_insert_id(), 0) as char)"}));
  }
  if (result.rows.size() == 1) inserted.id = result.rows[0].at(0);
  return inserted;
}

Result<bool> Relation::can_store(const Column& column, std::string_view text) const {
  const Expression stored{
      fmt::format(fmt::runtime(dialect_->stored_characters), qualified(*dialect_, column)),
      column_of("", "text")};
  while (!text.empty()) {
    const std::string part = beginning_of(text, checked_bytes_max);
    TRY_ASSIGN(const std::vector<Row> rows, select("select {columns} from {source} t{rest}",
                                                   {stored}, {" where 1 = 0", {{part}}}));
    // Only the end is compared, because a CHAR column's padding precedes the text in the result.
    if (part.empty() || !rows.at(0).at(0).value_or("").ends_with(part)) return false;
    text.remove_prefix(part.size());
  }
  return true;
}

}  // namespace mainstay::adapters::odbc
