// The read position of an `odbc` adapter. The part that operators see and set has the start of each
// table's window, as in {"order": "2026-01-31T08:00:00"}. The window is the range of versions or
// times that the next pass reads. All other state is in the position's extension.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/odbc/window.hpp"

namespace mainstay::adapters::odbc {

// A pass over a table that is in progress.
struct Pass {
  Window next;                     // The window that takes effect when this pass ends.
  bool in_nulls = false;           // The pass is reading the rows whose polling column is NULL.
  std::vector<std::string> after;  // The values of the sort columns in the last row that was read.
};

struct TablePosition {
  // Describes the table and columns that the position belongs to. "" matches any.
  std::string source;
  Window window;
  std::optional<Pass> pass;
  std::string stopped;  // The reason why the position is no longer valid, or "".
};

// A pending row that was delivered to the hub. It may be marked as done if it has not changed
// since.
struct ReadRow {
  std::string version;
  std::vector<std::string> key;
};

struct PollPosition {
  std::map<std::string, TablePosition> tables;  // The positions by message type.
  std::string turn;                             // The type to read next, or "" for the first.
  std::uint64_t pages = 0;  // A page counter, which makes the position differ after each page.
  // The message type of the rows in `read`.
  std::string read_type;
  std::vector<ReadRow> read;  // The rows from the last page that must be marked as done.
};

// Errors: invalid_argument, with a message that shows an example of a valid position.
Result<PollPosition> parse_poll_position(const std::string& text, const std::vector<Poll>& polls);
std::string to_string(const PollPosition& position);

json::Value texts_value(const std::vector<std::string>& texts);
std::vector<std::string> texts_in(const json::Value* array);

}  // namespace mainstay::adapters::odbc
