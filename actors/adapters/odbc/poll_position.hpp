// The read position of an `odbc` adapter. Its text has two parts. The first part, which operators
// see and set, gives the first version or time to read for each message type, as in {"order":
// "2026-01-31T08:00:00"}. The second part, called the extension, holds all other state.
//
// A pass is one complete read of a table's recent rows, and may span several pages. The window is
// the range of versions or times that a pass reads.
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

// A row that was delivered to the hub because its status was pending. After the hub has stored it,
// the row's status is set to done, unless the row has changed since.
struct ReadRow {
  // The message's version, which is a hash of the row's content.
  std::string version;
  std::vector<std::string> key;
};

struct PollPosition {
  std::map<std::string, TablePosition> tables;  // The positions by message type.
  // The tables are read in turn. This is the message type to read next, or "" for the first.
  std::string turn;
  // A page counter. It makes the position differ after each page with messages, even if no window
  // has moved.
  std::uint64_t pages = 0;
  // The message type of the rows in `read`.
  std::string read_type;
  std::vector<ReadRow> read;  // The rows from the last page that must be marked as done.
};

// Parses a read position that the adapter saved or that an operator entered. Errors:
// invalid_argument, with a message that shows an example of a valid position.
Result<PollPosition> parse_poll_position(const std::string& text, const std::vector<Poll>& polls);
std::string to_string(const PollPosition& position);

}  // namespace mainstay::adapters::odbc
