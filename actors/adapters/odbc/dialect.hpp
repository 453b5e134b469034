// How the supported databases differ. In the patterns, {0} stands for an SQL expression. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/odbc/column.hpp"

namespace mainstay::adapters::odbc {

struct Dialect {
  std::string_view name;                   // as the setting 'dialect' has it
  std::vector<std::string_view> products;  // parts of the name that a driver reports, in lower case
  std::string_view quotes;                 // the opening and the closing quote of a name
  // Statements for each new connection, with the statement timeout in {ms} and {seconds}.
  std::vector<std::string_view> session;
  bool limits_statements = false;  // `session` sets the timeout, so the driver need not
  std::string_view probe;
  // A query with a limit, and one that locks: {columns}, {source}, {rest} and {rows}.
  std::string_view limited, locking;
  std::string_view update = "update {source} t set {change}{rest}";
  std::string_view remove = "delete from {source} t{rest}";
  bool compares_rows = false;   // "(a, b) > (?, ?)" can use an index
  bool pads_parameters = true;  // when it compares them with a CHAR column
  bool procedures_may_commit = true;
  // Where a column silently stores "?" for a character that it lacks: an aggregate over no rows
  // that passes its parameter through the character set of the column {0}.
  std::string_view stored_characters;
  // Makes the session read ISO dates that have {0} before the time.
  std::string_view iso_dates;
  std::string_view snapshot;  // makes the queries of a transaction see the same data
  // An INSERT whose result is the column {id} of the new row: {into} and {values}.
  std::string_view insert_returning;
  // Queries whose results change with each ROLLBACK, and with each row that is written.
  std::string_view rollback_count, write_count;
  std::string_view local_clock, zoned_clock;
  // Expressions that read a column as text, where drivers differ or lose digits.
  std::string_view boolean_text, number_text, timestamp_text, instant_text;
  std::string_view float_as_double;  // where a single-precision number is printed with 6 digits
  // What stands for a parameter of that kind, where text is not converted reliably.
  std::string_view exact_parameter, seconds_parameter, timestamp_parameter, instant_parameter;
  std::string_view call;  // with {name} and {parameters}
  // A named lock that lasts for the transaction or until `unlock`. The result is 1 if it was taken.
  // A statement without a result raises an error otherwise.
  std::string_view lock, unlock;
  // Catalog queries with a name as their one parameter; "" if there is none or none is needed.
  std::string_view column_types;     // the name of each column of a table, and perhaps its type
  std::string_view parameter_types;  // the type of each parameter of a procedure
  std::string_view lacks_rollback;   // a row if the table does not support transactions
  std::string_view declared_types;   // followed by a table's name: each column's name and own type
  // Native error numbers of failures that pass, and whose SQLSTATE does not say so.
  std::vector<std::int32_t> transient_errors;
};

const std::vector<Dialect>& dialects();
// By the dialect's name, or by the product name that a driver reports. Null if there is none.
const Dialect* find_dialect(std::string_view name);

std::string quoted_name(const Dialect& dialect, std::string_view name);
// The expression that reads `expression`, which has the type of `column`, as text.
std::string as_text(const Dialect& dialect, const Column& column, const std::string& expression);
// "?", or an expression around it.
std::string placeholder(const Dialect& dialect, const Column& column);

}  // namespace mainstay::adapters::odbc
