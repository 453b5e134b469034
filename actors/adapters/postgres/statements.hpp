// Builds the SQL statements of the PostgreSQL adapter from its settings. This code does no I/O.
//
// An outbox table holds messages from the external system, and an inbox table receives outbound
// operations (Effect). Outbox rows are read in the order (transaction ID, id, table). The `horizon`
// is the ID of the oldest running transaction, below which no further row can appear. To consume a
// row means to mark or delete it after the hub has stored it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/postgres/outbox_position.hpp"
#include "actors/adapters/postgres/postgres_settings.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::adapters::postgres {

// The messages, named as ID@VERSION, whose rows must not be marked or deleted. A statement that is
// given this set ignores their rows.
using KeptMessages = std::set<std::string>;

// An SQL statement and the values of its parameters $1, $2 and so on. An empty optional is sent as
// NULL.
struct Statement {
  std::string sql;
  std::vector<std::optional<std::string>> values;
};

// For example, wms_out.moves becomes "wms_out"."moves".
std::string quoted_name(std::string_view name);

// Selects, in read order, the rows after `position` whose transaction ID is below `horizon`. The
// columns are the table's index, transaction, id, message ID, version, ordering key and body. Rows
// with the same transaction and id stay on one page, which may then exceed `rows_max`.
Statement read_outboxes(const std::vector<OutboxTable>& outboxes, const OutboxPosition& position,
                        const std::string& horizon, std::size_t rows_max);
// Tests whether any row has a transaction ID at or above `horizon`, and so cannot be read yet. The
// result is one boolean column.
Statement rows_wait(const std::vector<OutboxTable>& outboxes, const std::string& horizon);
// Selects the rows that come after `after` in read order, but have an id below `below` and an
// ordering key in `subjects`. Such rows may be earlier events that must be delivered first. The
// columns are the same as for read_outboxes().
Statement read_overtaken(const OutboxTable& outbox, std::size_t outbox_index,
                         const OutboxPosition& after, std::int64_t below,
                         const std::set<std::string>& subjects);
// Marks or deletes about `rows_max` rows after `after`, up to and including `last`. The caller
// repeats the statement until it affects fewer than `rows_max` rows.
Statement consume(const OutboxTable& outbox, Consumed how, const OutboxPosition& after,
                  const OutboxPosition& last, std::size_t rows_max, const KeptMessages& kept = {});
// Tests whether a row after `after`, up to and including `last`, has yet to be marked or deleted.
// The result is one boolean column.
Statement any_unconsumed(const OutboxTable& outbox, Consumed how, const OutboxPosition& after,
                         const OutboxPosition& last, const KeptMessages& kept = {});
// Tests for rows that no fetch will read. These are the unconsumed rows up to `last`, and the rows
// without a transaction ID. The result is one boolean column.
Statement any_unreachable(const OutboxTable& outbox, Consumed how, const OutboxPosition& last,
                          const KeptMessages& kept = {});

// The rows that a backfill reads.
struct PastRange {
  // `from` and `to` are inclusive bounds. They are ids if each is an integer or empty. Otherwise
  // they are creation times.
  std::string from;
  std::string to;
  std::int64_t after = 0;  // The id after which this page starts.
};
// Selects one page of a backfill. The columns are id, message ID, version, ordering key and body.
Statement read_past(const OutboxTable& outbox, const PastRange& range, std::size_t rows_max);

// Selects the name and the type of each of the table's columns. The type is spelled as by
// format_type(), and a domain is resolved to its base type.
Statement column_types(const InboxTable& inbox);
using ColumnTypes = std::map<std::string, std::string>;  // Maps a column name to its type.
// Checks that each column can store its value from the outbound operation `effect` exactly. Errors:
// those of sql::exact_value(), whose message names the column that would alter its value.
Result<void> check_exact(const InboxTable& inbox, const integration::Effect& effect,
                         const ColumnTypes& types);

// Inserts the operation's row. The statement returns the receipt column (the external system's ID
// of the row), or no row if the idempotency key is already in use. With `types`, integers are sent
// without decimal places, because an integer column rejects "12.000".
Statement insert(const InboxTable& inbox, const integration::Effect& effect,
                 const ColumnTypes& types = {});
// Selects the row that has the operation's key, if there is one. The columns are the receipt and a
// boolean that is true if the row's content equals the operation's.
Statement find_same(const InboxTable& inbox, const integration::Effect& effect,
                    const ColumnTypes& types = {});
Statement find_key(const InboxTable& inbox, const std::string& key);

// Declares the cursor "observed" for `query`. Its columns are id and document.
std::string observe_cursor(const std::string& query);

}  // namespace mainstay::adapters::postgres
