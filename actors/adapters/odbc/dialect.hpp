// The SQL syntax and behaviour that differ between the supported databases. Most fields are fmt
// patterns, in which {0} stands for an SQL expression. The defaults are those that most share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/odbc/column.hpp"

namespace mainstay::adapters::odbc {

struct Dialect {
  std::string_view name;  // The value of the setting 'dialect'.
  // Lower-case substrings of the product names that drivers report.
  std::vector<std::string_view> products;
  std::string_view quotes = "\"\"";  // The opening and closing quote for identifiers.
  // Statements for each new connection, with the statement timeout in {ms} and {seconds}.
  std::vector<std::string_view> session;
  bool limits_statements = false;  // `session` sets the statement timeout, so the driver need not.
  // A trivial query that tests the connection.
  std::string_view probe = "select 1";
  // Patterns for a query with a row limit ({rows}) and for a query that locks its rows. In these
  // and the next two patterns, {source} is the table, {columns} the select list, {change} the
  // assignments, and {rest} the following clauses, such as WHERE and ORDER BY.
  std::string_view limited = "select {columns} from {source} t{rest} limit {rows}";
  std::string_view locking = "select {columns} from {source} t{rest} for update";
  std::string_view update = "update {source} t set {change}{rest}";
  std::string_view remove = "delete from {source} t{rest}";
  bool compares_rows = false;  // The comparison "(a, b) > (?, ?)" can use an index.
  // The database pads a parameter when it compares it with a CHAR column.
  bool pads_parameters = true;
  // A stored procedure can commit the caller's transaction.
  bool procedures_may_commit = true;
  // An SQL expression that shows how the column {0} would store a text, which is passed as the
  // parameter "?". The caller compares the result with the text to detect lost characters. The
  // expression is an aggregate, so it gives a result without reading any row. It is set only for
  // databases that silently replace unsupported characters.
  std::string_view stored_characters;
  // A statement that makes the session accept ISO dates with the separator {0} before the time.
  std::string_view iso_dates;
  // A statement that makes all queries in a transaction see the same data.
  std::string_view snapshot;
  // An INSERT that returns the column {id} of the inserted row. It also uses {into} and {values}.
  std::string_view insert_returning;
  // Queries for two counters. The first increases with each ROLLBACK, and the second with each
  // written row. Reading one before and after a statement shows what a procedure or trigger did.
  std::string_view rollback_count, write_count;
  // Expressions for the current time, without and with a time zone.
  std::string_view local_clock, zoned_clock;
  // Expressions that read a column as text, for types where drivers differ or lose digits.
  std::string_view boolean_text, number_text, timestamp_text, instant_text;
  // Converts a float to a double, for databases that print only 6 digits of a float.
  std::string_view float_as_double;
  // Expressions that replace the placeholder "?" for types to which text is not converted reliably.
  // They are for exact numbers, timestamps in whole seconds, other timestamps, and times with a
  // zone.
  std::string_view exact_parameter, seconds_parameter, timestamp_parameter, instant_parameter;
  std::string_view call = "call {name}({parameters})";  // The pattern for a procedure call.
  // Statements for a named lock, which is held until the transaction ends or until `unlock`. `lock`
  // either returns a row, which holds 1 on success, or returns no result set and raises an error on
  // failure.
  std::string_view lock, unlock;
  // The next three are catalog queries whose only parameter is the name of a table or procedure.
  // Each is "" if it is unavailable or unnecessary.
  std::string_view column_types;     // Returns the name of each column, and optionally its type.
  std::string_view parameter_types;  // Returns the type of each parameter of a procedure.
  std::string_view lacks_rollback;   // Returns a row if the table does not support transactions.
  // With a table's name appended, this returns each column's name and declared type.
  std::string_view declared_types;
  // The native error numbers of temporary failures that the SQLSTATE does not identify as such.
  std::vector<std::int32_t> transient_errors;
};

const std::vector<Dialect>& dialects();
// Finds a dialect by its name or by the product name that a driver reports. Returns nullptr if
// there is none.
const Dialect* find_dialect(std::string_view name);

std::string quoted_name(const Dialect& dialect, std::string_view name);
// Returns an SQL expression that reads `expression` as text. `column` gives its type.
std::string as_text(const Dialect& dialect, const Column& column, const std::string& expression);
// Returns the placeholder for a value of this column. It is "?" or a conversion around it.
std::string placeholder(const Dialect& dialect, const Column& column);

}  // namespace mainstay::adapters::odbc
