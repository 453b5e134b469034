// The `postgres` adapter's read position, together with the identity of the database's history. The
// identity is needed because transaction IDs are meaningless on another server or after a restore.
// The text form is:
//
//   transaction:id:table [extension: system timeline tables unacknowledged-after [row=…]
//                         [read=…] [started=…] [stopped]]
#pragma once

#include <string>
#include <string_view>

#include "actors/adapters/postgres/outbox_position.hpp"

namespace mainstay::adapters::postgres {

// Identifies a database and its history. A field is "-" if the server does not reveal it.
struct History {
  std::string system;  // The system identifier, which differs for each initdb.
  // The timeline increases with each promotion and each point-in-time recovery.
  std::string timeline;
  // The server's start time. It is the only field that changes when the server's files are
  // restored.
  std::string started = "-";
};

struct ReadPosition {
  OutboxPosition at;
  // Only the rows after this position and up to `at` are known to have been read but not yet marked
  // or deleted. No other row may be marked or deleted.
  OutboxPosition unacknowledged_after;
  History history;       // This is empty if an operator or release 0.5 wrote the position.
  std::string tables;    // A checksum of the outbox tables that were read.
  bool stopped = false;  // Reading has stopped because the server's transaction IDs went backwards.
  // A hash of the row at `at`, or "". It is used to find that row again after a database failover.
  std::string last_row = {};
  // If the adapter keeps the outbox rows, this holds short hashes of the last rows that were read,
  // each followed by a comma.
  std::string recent_rows = {};

  bool has_history() const { return !history.system.empty(); }
};

// Errors: invalid_argument.
Result<ReadPosition> parse_read_position(std::string_view text);
std::string to_string(const ReadPosition& position);

// Returns true if both values are known and differ.
bool has_changed(const std::string& saved, const std::string& current);

}  // namespace mainstay::adapters::postgres
