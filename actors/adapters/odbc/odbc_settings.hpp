// The [settings] of an odbc adapter: docs/integration/adapters/odbc.md. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/odbc/connection.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::odbc {

enum class PollMode : std::uint8_t { version, timestamp, status };

// A table whose rows become an array in the document of their header.
struct PollLines {
  std::string field;
  std::string table;
  std::vector<std::pair<std::string, std::string>> join;  // its column, and that of the header
  std::vector<std::string> key;                           // sorts the lines of one header
  std::vector<std::string> columns;                       // none: all
  std::string where;                                      // SQL
};

struct Poll {
  std::string type;  // of its messages
  std::string table;
  std::vector<std::string> key;
  std::vector<std::string> columns;  // of the document; none: all
  std::string where;                 // SQL
  std::string subject;               // "": each row is its own ordering key
  PollMode mode = PollMode::version;
  std::string column;                // that shows a change
  std::int64_t overlap = 0;          // in versions, or in milliseconds
  std::vector<std::string> pending;  // values of a status column; "" is NULL
  std::string done;                  // "": the adapter does not change the rows
  std::vector<PollLines> lines;
};

// Pairs of a column and a source. A source is "$key", "$subject", "$document" or a JSON pointer.
using Sources = std::vector<std::pair<std::string, std::string>>;

// A table with one row for each item of an array. A source without "/" or "$" in front is a field
// of the item, and "$id" is the value of the header's `id_column`.
struct LineTable {
  std::string table;
  std::string each;
  Sources columns;
  json::Object constants;
  Sources header = {};  // With `replace`: the columns that refer to the header.
};

struct Write {
  std::string type;  // of the outbound operations
  // Exactly one of the three.
  std::string table, procedure, statement;
  Sources columns;
  json::Object constants;  // column and value; the external system may change them later
  std::vector<LineTable> lines;
  std::string id_column;                // of `table`; the database generates its value
  std::vector<std::string> parameters;  // sources
  std::optional<bool> allow_no_rows;
  // Exactly one of the three proves that an operation has happened.
  std::string key_column, lookup, marker_table;
  std::vector<std::string> lookup_parameters;  // sources
  std::string receipt;                         // a column of the row that proves it
  Sources replace;            // those of `columns` that identify the row of an earlier revision
  std::string replace_where;  // SQL
};

struct OdbcSettings {
  ConnectionOptions connection;
  std::string marker_name;  // from which the IDs of markers and locks are derived
  std::vector<Poll> polls;
  std::vector<Write> writes;
  std::vector<std::pair<std::string, std::string>> observe;  // kind, query
};

// Errors: invalid_argument, naming the setting and what is expected.
Result<OdbcSettings> read_settings(const integration::AdapterContext& context);

}  // namespace mainstay::adapters::odbc
