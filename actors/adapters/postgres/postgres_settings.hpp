// The parsed [settings] table of a PostgreSQL adapter. See docs/integration/adapters/postgres.md.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/base/time_zone.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::postgres {

// A table into which the external system writes messages for the hub. Except for `type` and
// `table`, each field holds a column name.
struct OutboxTable {
  std::string type;  // The message type of the table's rows.
  std::string table;
  // The column with an increasing integer, which orders the rows.
  std::string id;
  // The column with the ID of the transaction that last wrote the row.
  std::string transaction;
  std::string message;  // The column with the sender's own message ID.
  std::string version;  // The column that counts a row's edits. Empty if there is none.
  // The column with the ordering key. If empty, the message ID is the ordering key.
  std::string subject;
  std::string document;  // The column with the JSON body. "*" uses the entire row.
  // The column with the row's creation time, which a backfill can select by.
  std::string created;
  std::string consumed;  // The column for the time of acknowledgement. Only Consumed::mark uses it.
};

// A table into which the adapter inserts outbound operations. Except for `type` and `table`, the
// fields hold column names.
struct InboxTable {
  std::string type;  // The type of the operations that go into this table.
  std::string table;
  // The column for the operation's idempotency key. It must have a unique index.
  std::string message;
  std::string subject;   // The column for the ordering key. If empty, the key is not stored.
  std::string document;  // The column for the JSON document. If empty, the document is not stored.
  std::string receipt;   // The column with the external system's own ID of the row.
  // Further columns, each with the JSON pointer to its value in the document.
  std::vector<std::pair<std::string, std::string>> columns;
  // The time zone of the columns that have none, or null if it is not declared.
  ZonePtr zone = {};
};

// Selects how the adapter treats an outbox row after the hub has acknowledged it. It sets the row's
// `consumed` column (`mark`), deletes the row (`erase`) or leaves it unchanged (`keep`).
enum class Consumed { mark, erase, keep };

struct PostgresSettings {
  std::string connection;  // A libpq connection string.
  std::string channel;  // The NOTIFY channel that announces rows. If empty, the adapter only polls.
  bool tests_login = false;  // The user allows the access tests to log in.
  Millis connect_timeout{};
  Millis statement_timeout{};
  // The adapter logs a warning about a transaction that blocks reading for this long.
  Millis late_after{};
  Consumed consumed = Consumed::mark;
  std::vector<OutboxTable> outboxes;
  std::vector<InboxTable> inboxes;
  // The reconciliation queries, as pairs of record kind and SQL text.
  std::vector<std::pair<std::string, std::string>> observe;
};

// Parses and validates the adapter's settings. Errors: invalid_argument, with a message that names
// the setting and the expected value.
Result<PostgresSettings> read_settings(const integration::AdapterContext& context);

}  // namespace mainstay::adapters::postgres
