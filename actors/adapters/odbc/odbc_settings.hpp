// The parsed [settings] table of an `odbc` adapter. docs/integration/adapters/odbc.md describes the
// settings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/odbc/connection.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::odbc {

// How a poll detects rows to read: by a rising version number, by a modification time, or by a
// status that marks them as pending.
enum class PollMode : std::uint8_t { version, timestamp, status };

// A table of line items, such as order lines. Its rows become an array in the document of their
// header row, which is a row of the polled table.
struct PollLines {
  // The name of the array in the document.
  std::string field;
  std::string table;
  // Pairs of a column in this table and the matching column of the header.
  std::vector<std::pair<std::string, std::string>> join;
  std::vector<std::string> key;      // The columns that sort the lines of one header.
  std::vector<std::string> columns;  // The columns to read. If this is empty, all are read.
  std::string where;                 // An optional SQL condition.
};

// One [[settings.poll]] table, which describes a database table whose rows become messages.
struct Poll {
  std::string type;  // The message type.
  std::string table;
  // The columns that identify a message. They are those of the setting 'group_by', or else 'key'.
  std::vector<std::string> key;
  // With 'group_by', the columns of the setting 'key', which identify and sort a group's rows.
  std::vector<std::string> line_key;
  // The columns of the document. If this is empty, all are included.
  std::vector<std::string> columns;
  std::string where;  // An optional SQL condition.
  // The column with the ordering key. If it is "", each row has its own ordering key.
  std::string subject;
  PollMode mode = PollMode::version;
  std::string column;  // The polling column, which holds the version, timestamp or status.
  // How far before the latest value each read of the table starts, so that rows that commit late
  // are still found. The unit is versions or milliseconds.
  std::int64_t overlap = 0;
  // The status values of rows that must be read. "" stands for NULL.
  std::vector<std::string> pending;
  // The status to set after a row was read. If it is "", the adapter does not change the rows.
  std::string done;
  // The status to set instead if the row's message is a dead letter, and the column for its reason.
  std::string rejected, reason_column;
  std::vector<PollLines> lines;
};

// Pairs of a column and the source of its value. A source is "$key", "$subject" (the ordering key),
// "$document" or a JSON pointer into the document.
using Sources = std::vector<std::pair<std::string, std::string>>;

// A table that gets one row for each item of the array at the JSON pointer `each`. A source that
// does not start with "/" or "$" names a field of the item. "$id" is the value of the header's
// `id_column`.
struct LineTable {
  std::string table;
  std::string each;
  Sources columns;
  json::Object constants;
  // The entries of `columns` that refer to the header row. They identify the lines to delete when a
  // document is replaced, and are set only if Write::replace is used.
  Sources header = {};
  std::size_t skipped = 0;  // The number of items at the array's beginning that get no row.
};

// One [[settings.write]] table, which describes how outbound operations of one type are written.
struct Write {
  std::string type;  // The type of the outbound operations.
  // Exactly one of these three is set.
  std::string table, procedure, statement;
  Sources columns;  // If a `table` has none, the document names them (with_columns_of()).
  // Fixed values by column name, such as an initial status. The external system may change them
  // later.
  json::Object constants;
  std::vector<LineTable> lines;
  std::string id_column;  // A column of `table` whose value the database generates.
  // The sources of the parameters for `procedure` or `statement`.
  std::vector<std::string> parameters;
  // Whether a write that changes no row succeeds. If this is not set, the kind of statement
  // decides.
  std::optional<bool> allow_no_rows;
  // Exactly one of these three is set. It supplies the proof that an operation was already applied.
  // `key_column` is a column of `table` that stores the operation's idempotency key. `lookup` is a
  // query that finds the written row. `marker_table` gets one row (a marker) for each operation.
  std::string key_column, lookup, marker_table;
  std::vector<std::string> lookup_parameters;  // The sources of the parameters for `lookup`.
  // The column, in the row found by `key_column` or `lookup`, whose value is reported as the
  // external system's reference for the operation (its receipt).
  std::string receipt;
  // The entries of `columns` that identify a document's row, such as the order number. If this is
  // set, a later revision of the document updates that row instead of inserting another.
  Sources replace;
  std::string replace_where;  // An SQL condition that a row must meet to be replaced.
  // The time zone of the columns that have none, or null if it is not declared.
  ZonePtr zone;
};

// Returns the settings with which this document is written. If `write` has a table but no columns,
// the result inserts each item of the document's array "rows", with a column for each field.
// Errors: invalid_argument if there is no such item.
Result<Write> with_columns_of(Write write, const json::Value& document);

struct OdbcSettings {
  ConnectionOptions connection;
  bool tests_login = false;  // The user allows the access tests to log in.
  // The name from which the IDs of locks and of the rows in marker tables are derived. It defaults
  // to the adapter's name.
  std::string marker_name;
  std::vector<Poll> polls;
  std::vector<Write> writes;
  // Pairs of a kind of object and the query that lists it for reconciliation.
  std::vector<std::pair<std::string, std::string>> observe;
};

// Parses and validates the adapter's settings. Errors: invalid_argument, with a message that names
// the setting and the expected value.
Result<OdbcSettings> read_settings(const integration::AdapterContext& context);

}  // namespace mainstay::adapters::odbc
