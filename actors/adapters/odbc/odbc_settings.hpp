// The parsed [settings] table of an `odbc` adapter. docs/integration/adapters/odbc.md describes the
// settings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/odbc/connection.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::odbc {

// The kind of column through which a poll detects changed rows.
enum class PollMode : std::uint8_t { version, timestamp, status };

// A table of line items. Its rows become an array in the document of their header row.
struct PollLines {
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
  std::vector<std::string> key;
  // The columns of the document. If this is empty, all are included.
  std::vector<std::string> columns;
  std::string where;  // An optional SQL condition.
  // The column with the ordering key. If it is "", each row has its own ordering key.
  std::string subject;
  PollMode mode = PollMode::version;
  std::string column;        // The polling column, which holds the version, timestamp or status.
  std::int64_t overlap = 0;  // How far each pass reads back, in versions or milliseconds.
  // The status values of rows that must be read. "" stands for NULL.
  std::vector<std::string> pending;
  // The status to set after a row was read. If it is "", the adapter does not change the rows.
  std::string done;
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
  // The columns that refer to the header. They are set only if Write::replace is used.
  Sources header = {};
};

// One [[settings.write]] table, which describes how outbound operations of one type are written.
struct Write {
  std::string type;  // The type of the outbound operations.
  // Exactly one of these three is set.
  std::string table, procedure, statement;
  Sources columns;
  // Fixed values by column name. The external system may change them later.
  json::Object constants;
  std::vector<LineTable> lines;
  std::string id_column;  // A column of `table` whose value the database generates.
  // The sources of the parameters for `procedure` or `statement`.
  std::vector<std::string> parameters;
  std::optional<bool> allow_no_rows;
  // Exactly one of these three is set. It supplies the proof that an operation was applied.
  std::string key_column, lookup, marker_table;
  std::vector<std::string> lookup_parameters;  // The sources of the parameters for `lookup`.
  std::string receipt;  // The column of the proving row whose value goes into the receipt.
  // The entries of `columns` that identify the row of the document's earlier revision.
  Sources replace;
  std::string replace_where;  // An SQL condition that a row must meet to be replaced.
};

struct OdbcSettings {
  ConnectionOptions connection;
  std::string marker_name;  // The name from which the IDs of markers and locks are derived.
  std::vector<Poll> polls;
  std::vector<Write> writes;
  // Pairs of a kind of object and the query that lists it for reconciliation.
  std::vector<std::pair<std::string, std::string>> observe;
};

// Errors: invalid_argument, with a message that names the setting and the expected value.
Result<OdbcSettings> read_settings(const integration::AdapterContext& context);

}  // namespace mainstay::adapters::odbc
