// The `postgres` adapter's read position in the outbox tables, together with the identity of the
// database's history. The identity is needed because the position contains a transaction ID, which
// is meaningless on another server or after a restore.
//
// The text form is the position "transaction:id:table", followed by an extension that holds the
// other fields of ReadPosition:
//
//   system timeline tables unacknowledged_after [row=…] [read=…] [started=…] [stopped]
//
// "row=" is `last_row`, and "read=" is `recent_rows`.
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
  // The position of the last row that was read.
  OutboxPosition at;
  // The rows after this position and up to `at` have been read, but may not have been marked as
  // consumed or deleted yet. The adapter marks or deletes no other rows.
  OutboxPosition unacknowledged_after;
  History history;       // This is empty if an operator or release 0.5 wrote the position.
  std::string tables;    // A checksum of the outbox tables that were read.
  bool stopped = false;  // Reading has stopped because the server's transaction IDs went backwards.
  // A hash of the row at `at`, or "". It is used to find that row again after a database failover.
  std::string last_row = {};
  // Short hashes of the last rows that were read, each followed by a comma. They are stored only if
  // consumed rows stay in the outbox. After a database restore, they show whether the newest row
  // that survived was already read.
  std::string recent_rows = {};

  bool has_history() const { return !history.system.empty(); }
};

// Parses the text form that the top of this file describes. Errors: invalid_argument.
Result<ReadPosition> parse_read_position(std::string_view text);
std::string to_string(const ReadPosition& position);

// Returns true if both values are known and differ.
bool has_changed(const std::string& saved, const std::string& current);

}  // namespace mainstay::adapters::postgres
