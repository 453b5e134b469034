// A table, a view or the result of a query, with the columns that it has now. One thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/odbc/connection.hpp"

namespace mainstay::adapters::odbc {

// Conditions that must all hold. In them, the relation is called t.
class Filter {
 public:
  explicit Filter(const Dialect& dialect) : dialect_{&dialect} {}

  Filter& with(const std::string& condition);  // "" adds nothing
  Filter& compare(const Column& column, std::string_view sign, const std::string& value);
  Filter& is_null(const Column& column, bool null);
  Filter& is_null_or_below(const Column& column, const std::string& value);
  // The rows that have one of these keys. REQUIRES: there is a key.
  Filter& among(const std::vector<Column>& columns,
                const std::vector<std::vector<std::string>>& keys);
  Filter& one_of(const Column& column, const std::vector<std::string>& values);  // "" is NULL
  // The rows that come after these values when sorted by these columns. No values: all rows.
  // The values may be followed by the result of repeated_instant() for each column, or "".
  Filter& after(const std::vector<Column>& columns, const std::vector<std::string>& values);

  std::string clause() const { return sql_.empty() ? "" : " where " + sql_; }
  const std::vector<Parameter>& parameters() const { return parameters_; }

 private:
  std::string bound(const Column& column, const std::string& value);

  const Dialect* dialect_;
  std::string sql_;
  std::vector<Parameter> parameters_;
};

// An SQL expression, and the column whose type it has.
struct Expression {
  std::string sql;
  Column like;
};

// The column by its exact name, or else ignoring case. Null if there is none.
const Column* find_column(const std::vector<Column>& columns, std::string_view name);
std::string qualified(const Dialect& dialect, const Column& column);  // t."name"

// The Unix time of a local instant within two hours of when the clock goes back, and else NULL.
Expression repeated_instant(const Dialect& dialect, const Column& column);
std::vector<Expression> expressions_of(const Dialect& dialect, const std::vector<Column>& columns);
std::string order_by(const Dialect& dialect, const std::vector<Column>& columns);

struct Inserted {
  std::int64_t rows = -1;  // -1: the driver does not say
  Cell id;
};

// All cells that it returns are canonical. Errors: those of Connection.
class Relation {
 public:
  // `source` is a table name, or a query in parentheses. `connection` must outlive the result.
  // If `needed` names columns, the user needs no right to read the others. "" in it is ignored.
  static Result<Relation> open(Connection& connection, const std::string& source,
                               const std::vector<std::string>& needed = {});

  const Dialect& dialect() const { return *dialect_; }
  Connection& connection() const { return *connection_; }
  const std::string& source() const { return source_; }
  const std::vector<Column>& columns() const { return columns_; }
  // Errors: invalid_argument, listing the columns that exist.
  Result<Column> column(std::string_view name) const;
  Filter filter() const { return Filter{*dialect_}; }

  Result<std::vector<Row>> first_rows(const std::vector<Column>& columns, const Filter& filter,
                                      const std::vector<Column>& order, std::size_t rows_max) const;
  // `before` is put before the relation in the FROM clause, and `rest` after it.
  Result<std::vector<Row>> first_rows(const std::vector<Expression>& expressions,
                                      const std::string& before, const Statement& rest,
                                      std::size_t rows_max) const;
  // Locks the rows until the transaction ends.
  Result<std::vector<Row>> locked_rows(const std::vector<Column>& columns,
                                       const Filter& filter) const;
  Result<Row> aggregate(const std::vector<Expression>& expressions, const Filter& filter) const;
  // How many rows were changed; -1 if the driver does not say.
  Result<std::int64_t> update(const std::vector<Column>& columns, const Row& values,
                              const Filter& filter) const;
  Result<void> remove(const Filter& filter) const;
  // Also returns the value that the database gave to `id_column`, unless that is "".
  Result<Inserted> insert(const std::vector<Column>& columns, const Row& values,
                          const std::string& id_column) const;
  // Whether the column's character set has all characters of the text. Reads no row.
  Result<bool> can_store(const Column& column, std::string_view text) const;

 private:
  Relation(Connection& connection, const Dialect& dialect, std::string source)
      : connection_{&connection}, dialect_{&dialect}, source_{std::move(source)} {}

  Result<Rows> read_catalog() const;
  void apply_catalog(const Rows& catalog);
  Result<std::vector<Row>> select(std::string_view pattern,
                                  const std::vector<Expression>& expressions, const Statement& rest,
                                  const std::string& before = "", std::size_t rows_max = 0) const;

  Connection* connection_;
  const Dialect* dialect_;
  std::string source_;
  std::vector<Column> columns_;
};

}  // namespace mainstay::adapters::odbc
