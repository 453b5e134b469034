// Builds and runs SQL statements on a relation, which is a table, a view or the result of a query.
// A Relation holds the columns that existed when it was opened. Use it from one thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/odbc/connection.hpp"

namespace mainstay::adapters::odbc {

// Builds a WHERE clause from conditions that are combined with AND. The relation has the alias t.
class Filter {
 public:
  explicit Filter(const Dialect& dialect) : dialect_{&dialect} {}

  Filter& with(const std::string& condition);  // Adds an SQL condition, unless it is "".
  // `sign` is an SQL comparison operator, such as "<=".
  Filter& compare(const Column& column, std::string_view sign, const std::string& value);
  Filter& is_null(const Column& column, bool null);
  Filter& is_null_or_below(const Column& column, const std::string& value);
  // Selects the rows that have one of these keys. REQUIRES: `keys` is not empty.
  Filter& among(const std::vector<Column>& columns,
                const std::vector<std::vector<std::string>>& keys);
  // Selects the rows in which the column has one of the values. The value "" also matches NULL.
  Filter& one_of(const Column& column, const std::vector<std::string>& values);
  // Selects the rows that sort after `values` by these columns, or all rows if `values` is empty.
  // `values` has one entry per column. It may be followed by a second such list, which holds the
  // result of repeated_instant() for each MySQL TIMESTAMP column, and "" for the other columns.
  Filter& after(const std::vector<Column>& columns, const std::vector<std::string>& values);

  const std::string& condition() const { return sql_; }
  std::string clause() const { return sql_.empty() ? "" : " where " + sql_; }
  const std::vector<Parameter>& parameters() const { return parameters_; }

 private:
  // Adds the value as a parameter, and returns the SQL placeholder for it.
  std::string bound(const Column& column, const std::string& value);

  const Dialect* dialect_;
  std::string sql_;
  std::vector<Parameter> parameters_;
};

// An SQL expression, with a column that gives its type.
struct Expression {
  std::string sql;
  Column like;
};

// Finds a column by its exact name, or else ignoring case. Returns nullptr if there is none.
const Column* find_column(const std::vector<Column>& columns, std::string_view name);
// Returns a text such as t."name".
std::string qualified(const Dialect& dialect, const Column& column);

// Returns a MySQL expression that disambiguates the hour that repeats when daylight saving time
// ends. It gives the Unix time of a TIMESTAMP within two hours of that change, and NULL otherwise.
Expression repeated_instant(const Dialect& dialect, const Column& column);
std::vector<Expression> expressions_of(const Dialect& dialect, const std::vector<Column>& columns);
std::string order_by(const Dialect& dialect, const std::vector<Column>& columns);

struct Inserted {
  std::int64_t rows = -1;  // This is -1 if the driver does not report a count.
  Cell id;
};

// All returned cells are canonical (see column.hpp). The functions fail with the errors of
// Connection.
class Relation {
 public:
  // `source` is a table name, or a query in parentheses. `connection` must outlive the result. If
  // `needed` is not empty, only these columns are accessed, so the database user needs no
  // privileges on the others. Empty names in it are ignored.
  static Result<Relation> open(Connection& connection, const std::string& source,
                               const std::vector<std::string>& needed = {});

  const Dialect& dialect() const { return *dialect_; }
  Connection& connection() const { return *connection_; }
  const std::string& source() const { return source_; }
  const std::vector<Column>& columns() const { return columns_; }
  // Errors: invalid_argument, with a message that lists the existing columns.
  Result<Column> column(std::string_view name) const;
  Filter filter() const { return Filter{*dialect_}; }

  // Runs a query. `pattern` is a pattern from Dialect, such as Dialect::limited. `before` is put
  // before the relation in the FROM clause, and `rest` (such as WHERE and ORDER BY) after it.
  Result<std::vector<Row>> select(std::string_view pattern,
                                  const std::vector<Expression>& expressions, const Statement& rest,
                                  std::size_t rows_max = 0, const std::string& before = "") const;
  // Returns at most `rows_max` rows, in any order.
  Result<std::vector<Row>> first_rows(const std::vector<Column>& columns, const Filter& filter,
                                      std::size_t rows_max) const;
  // Locks the rows until the transaction ends.
  Result<std::vector<Row>> locked_rows(const std::vector<Column>& columns,
                                       const Filter& filter) const;
  // Returns the single row of a query for aggregates, such as max() or count(*).
  Result<Row> aggregate(const std::vector<Expression>& expressions, const Filter& filter) const;
  // Returns the number of changed rows, or -1 if the driver does not report it.
  Result<std::int64_t> update(const std::vector<Column>& columns, const Row& values,
                              const Filter& filter) const;
  Result<void> remove(const Filter& filter) const;
  // Inserts a row. If `id_column` is not "", the result has the value that the database generated
  // for it.
  Result<Inserted> insert(const std::vector<Column>& columns, const Row& values,
                          const std::string& id_column) const;
  // Returns true if the column's character set has all characters of the text. The check reads no
  // rows.
  Result<bool> can_store(const Column& column, std::string_view text) const;

 private:
  Relation(Connection& connection, const Dialect& dialect, std::string source)
      : connection_{&connection}, dialect_{&dialect}, source_{std::move(source)} {}

  // read_catalog() queries the database's system tables for the column names and types, and
  // apply_catalog() refines `columns_` with them.
  Result<Rows> read_catalog() const;
  void apply_catalog(const Rows& catalog);

  Connection* connection_;
  const Dialect* dialect_;
  std::string source_;
  std::vector<Column> columns_;
};

}  // namespace mainstay::adapters::odbc
