// Connects the hub's adapter interface to PostgreSQL. OutboxReader handles inbound messages, from
// outbox tables. This file performs outbound operations, each as one INSERT into an inbox table,
// whose unique index on the idempotency key prevents duplicates.
//
// Functions such as insert() and find_same() (statements.hpp) only build SQL, which a Connection
// runs. verdict_of() tells the hub how to treat a failure. It retries the operation (transient),
// calls lookup() first (unknown), or makes it a dead letter (refused). A receipt confirms an
// operation, and holds the external system's ID of the row.
#include "actors/adapters/postgres/postgres_adapter.hpp"

#include <algorithm>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/postgres/connection.hpp"
#include "actors/adapters/postgres/outbox_reader.hpp"
#include "actors/adapters/postgres/postgres_settings.hpp"
#include "actors/adapters/postgres/statements.hpp"
#include "actors/adapters/postgres/table_checks.hpp"
#include "actors/adapters/sql/documents.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

namespace postgres {
namespace {

using namespace integration;
using sql::receipt_of;

constexpr std::size_t observed_rows_max = 500;  // The most rows in one page of observe().
// The poll interval while rows wait for an older transaction to end. No NOTIFY announces the end of
// that transaction.
constexpr Millis horizon_poll{50};

Failure failed(const SqlFailure& failure) {
  return Failure{error_of(failure)};
}

std::string no_inbox_for(const Effect& effect) {
  return "the adapter definition has no [[settings.inbox]] table that says where to write "
         "operations of type '" +
         effect.type + "'";
}

// Checks that each table in `boxes` is set up correctly. `Box` is OutboxTable or InboxTable.
template <class Box>
Result<std::vector<SetupCheck>> check_tables(Connection& connection,
                                             const std::vector<Box>& boxes) {
  std::vector<SetupCheck> checks;
  for (const Box& box : boxes) {
    TRY_ASSIGN(checks.emplace_back(), check_table(connection, box));
  }
  return checks;
}

// An Effect is one outbound operation. The adapter delivers it by inserting a row into an inbox
// table.
class PostgresAdapter final : public ExtendedAdapter {
 public:
  PostgresAdapter(std::string name, PostgresSettings settings)
      : name_{std::move(name)},
        settings_{std::move(settings)},
        source_{options(settings_.channel)},
        calls_{options("")},
        reader_{name_, settings_, source_} {}

  AdapterTraits traits() const override {
    return {.has_source = !settings_.outboxes.empty(),
            .has_effects = !settings_.inboxes.empty(),
            .idempotent = true};
  }

  Result<bool> has_key(const Effect& effect) override;
  Result<Page> fetch(const std::string& position, std::size_t messages_max) override;
  Result<bool> wait_for_news(Millis longest) override;
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    return sql::decode_row(message);
  }
  Result<void> acknowledge(const std::string& position) override {
    return reader_.acknowledge(position);
  }
  void keep_truncated(const integration::TruncatedMessages& messages) override {
    reader_.keep(messages.names);
  }
  EffectResult apply(const Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const Effect& effect) override;
  Result<void> probe() override;
  Result<void> test_access() override {
    return settings_.tests_login ? probe() : calls_.test_without_login();
  }
  Result<std::vector<SetupCheck>> check_source() override {
    return check_tables(source_, settings_.outboxes);
  }
  Result<std::vector<SetupCheck>> check_destinations() override {
    return check_tables(calls_, settings_.inboxes);
  }
  Result<Page> backfill(const Range& range, const std::string& position,
                        std::size_t messages_max) override {
    return reader_.backfill(range, position, messages_max);
  }
  Result<ObservedPage> observe(const std::string& kind, const std::string& after) override;

 private:
  ConnectionOptions options(const std::string& channel) const {
    return {settings_.connection, "mainstay " + name_, channel, settings_.connect_timeout,
            settings_.statement_timeout};
  }

  std::expected<ColumnTypes, SqlFailure> types_of(const InboxTable& inbox);
  Result<std::optional<json::Value>> stored(const InboxTable& inbox, const Effect& effect,
                                            const ColumnTypes& types);
  std::optional<EffectResult> try_insert(const InboxTable& inbox, const Effect& effect);
  std::optional<EffectResult> resolve_key_conflict(const InboxTable& inbox, const Effect& effect,
                                                   const ColumnTypes& types);
  Result<Table> in_cursor(std::string statement);
  Result<void> open_cursor(const std::string& kind);

  std::string name_;
  PostgresSettings settings_;
  // `source_` reads the outbox tables and listens for notifications. `calls_` serves outbound
  // operations and reconciliation.
  Connection source_;
  Connection calls_;
  OutboxReader reader_;
  std::uint64_t observed_pages_ = 0;  // The number of pages read from the open cursor.
};

// --- inbound messages ---

Result<Page> PostgresAdapter::fetch(const std::string& position, std::size_t messages_max) {
  if (settings_.outboxes.empty()) return Adapter::fetch(position, messages_max);
  return reader_.fetch(position, messages_max);
}

Result<bool> PostgresAdapter::wait_for_news(Millis longest) {
  if (reader_.is_held_back()) {
    TRY(source_.wait_for_notification(std::min(longest, horizon_poll)));
    return true;
  }
  if (settings_.channel.empty()) return Adapter::wait_for_news(longest);
  return source_.wait_for_notification(longest);
}

// --- outbound operations ---

// Queries the types of the table's columns for check_exact(). They are not cached, because with an
// outdated type the check would miss that a narrowed column rounds the value.
std::expected<ColumnTypes, SqlFailure> PostgresAdapter::types_of(const InboxTable& inbox) {
  ColumnTypes types;
  if (inbox.columns.empty()) return types;
  const Answer answer = calls_.run(column_types(inbox));
  if (!answer) return std::unexpected(answer.error());
  for (const Table::Row& row : answer->rows) types.emplace(text_in(row, 0), text_in(row, 1));
  return types;
}

EffectResult PostgresAdapter::apply(const Effect& effect) {
  const InboxTable* inbox = table_of(settings_.inboxes, effect.type);
  if (inbox == nullptr) return EffectResult::failed(Verdict::refused, no_inbox_for(effect));
  // try_insert() returns nothing if the INSERT added no row, although no row has the key. A row
  // with that key may have been deleted just after the INSERT, so a second attempt can succeed.
  for (int attempt = 0; attempt < 2; ++attempt)
    if (auto result = try_insert(*inbox, effect)) return *std::move(result);
  return EffectResult::failed(
      Verdict::refused,
      "the database did not insert the row into table " + inbox->table +
          ". Check for a trigger that drops the row or moves it to another table");
}

// Inserts the operation's row. BEGIN, INSERT and COMMIT are sent separately, so that the outcome is
// unknown only if COMMIT gets no response. By then the row is in the unique index, where lookup()
// detects it. Returns nothing if no row was inserted and no committed row has the key.
std::optional<EffectResult> PostgresAdapter::try_insert(const InboxTable& inbox,
                                                        const Effect& effect) {
  // An open transaction can only be left over, for example from an unfinished observe(). Closing
  // the connection ends it.
  if (calls_.in_transaction()) calls_.close();
  const auto give_up = [this](const SqlFailure& failure, Stage stage = Stage::before_commit) {
    calls_.close();
    return EffectResult::failed(verdict_of(failure, stage), to_string(failure));
  };
  const auto types = types_of(inbox);
  if (!types) return give_up(types.error());
  if (const auto exact = check_exact(inbox, effect, *types); !exact)
    return sql::unwritable(exact.error());
  if (const Answer begun = calls_.run("begin"); !begun) return give_up(begun.error());
  const Answer inserted = calls_.run(insert(inbox, effect, *types));
  if (!inserted) return give_up(inserted.error());
  if (inserted->rows.empty()) return resolve_key_conflict(inbox, effect, *types);
  const Answer committed = calls_.run("commit");
  if (!committed) return give_up(committed.error(), Stage::commit_sent);
  // PostgreSQL answers COMMIT with the tag "ROLLBACK" if the transaction has failed.
  if (committed->command != "COMMIT")
    return EffectResult::failed(Verdict::transient, "the database rolled back the transaction");
  return EffectResult::done(receipt_of(text_in(inserted->rows.front(), 0), false));
}

// Handles an INSERT that found its key in use. If the existing row has the same content, the
// operation is a duplicate and succeeds. Otherwise it is a conflict. Returns nothing if no
// committed row has the key. The query's columns are the receipt and "same content", where "t" is
// PostgreSQL's text for true.
std::optional<EffectResult> PostgresAdapter::resolve_key_conflict(const InboxTable& inbox,
                                                                  const Effect& effect,
                                                                  const ColumnTypes& types) {
  // Roll back first. Otherwise the query could find an uncommitted row that a trigger has put into
  // a child table in this transaction.
  if (!calls_.run("rollback")) calls_.close();
  const Answer found = calls_.run(find_same(inbox, effect, types));
  if (!found)
    return EffectResult::failed(verdict_of(found.error(), Stage::before_commit),
                                to_string(found.error()));
  if (found->rows.empty()) return std::nullopt;
  const Table::Row& row = found->rows.front();
  if (text_in(row, 1) == "t") return EffectResult::done(receipt_of(text_in(row, 0), true));
  return sql::key_taken(inbox.table, text_in(row, 0), effect.key);
}

// Returns the receipt if a committed row has the operation's key and content.
Result<std::optional<json::Value>> PostgresAdapter::stored(const InboxTable& inbox,
                                                           const Effect& effect,
                                                           const ColumnTypes& types) {
  TRY_ASSIGN(const Table found, calls_.query(find_same(inbox, effect, types)));
  // A row with this key but other content was not written by this operation. A retry of the
  // operation will report the conflict.
  if (found.rows.empty() || text_in(found.rows.front(), 1) != "t")
    return std::optional<json::Value>{};
  return std::optional<json::Value>{receipt_of(text_in(found.rows.front(), 0), true)};
}

// Returns the operation's receipt if its row exists.
//
// A missing key may still appear, because the COMMIT of an earlier call may be waiting unread in
// the server's socket. That call's row is already in the unique index, however. A trial INSERT of
// the same key therefore blocks until that transaction commits or aborts. The trial INSERT is then
// rolled back.
Result<std::optional<json::Value>> PostgresAdapter::lookup(const Effect& effect) {
  const InboxTable* inbox = table_of(settings_.inboxes, effect.type);
  if (inbox == nullptr) return fail(Errc::invalid_argument, no_inbox_for(effect));
  if (calls_.in_transaction()) calls_.close();
  const auto types = types_of(*inbox);
  if (!types) return failed(types.error());
  TRY_ASSIGN(auto found, stored(*inbox, effect, *types));
  if (found) return found;
  TRY(calls_.query({"begin", {}}));
  const Answer probe = calls_.run(insert(*inbox, effect, *types));
  if (const Answer ended = calls_.run("rollback"); !ended) calls_.close();
  // An empty result means that the key is now in use, so the row is read again. If the trial INSERT
  // succeeded, no earlier call has written the row, and the empty `found` is returned.
  if (probe) return probe->rows.empty() ? stored(*inbox, effect, *types) : std::move(found);
  // If the table rejects this row, no earlier call can have inserted it.
  if (verdict_of(probe.error(), Stage::before_commit) == Verdict::refused) return found;
  return failed(probe.error());
}

Result<bool> PostgresAdapter::has_key(const Effect& effect) {
  const InboxTable* inbox = table_of(settings_.inboxes, effect.type);
  if (inbox == nullptr) return false;
  if (calls_.in_transaction()) calls_.close();
  TRY_ASSIGN(const Table found, calls_.query(find_key(*inbox, effect.key)));
  return !found.rows.empty();
}

Result<void> PostgresAdapter::probe() {
  if (calls_.in_transaction()) calls_.close();
  TRY(calls_.query({"select 1", {}}));
  return {};
}

// --- reconciliation ---

// Runs a statement of the cursor's transaction, which a failure ends.
Result<Table> PostgresAdapter::in_cursor(std::string statement) {
  auto table = calls_.query({std::move(statement), {}});
  if (!table) calls_.close();
  return table;
}

// Opens the cursor from which observe() reads. The cursor stays open between pages, so all pages
// come from one snapshot. Its transaction is read-only and does not delay the reading of outbox
// tables.
Result<void> PostgresAdapter::open_cursor(const std::string& kind) {
  const auto query =
      std::ranges::find(settings_.observe, kind, &std::pair<std::string, std::string>::first);
  if (query == settings_.observe.end())
    return fail(
        Errc::invalid_argument,
        "the [settings.observe] table of the adapter definition has no SQL query for the kind '" +
            kind + "'");
  if (calls_.in_transaction()) calls_.close();
  observed_pages_ = 0;
  TRY(in_cursor("begin isolation level repeatable read read only"));
  TRY(in_cursor(observe_cursor(query->second)));
  return {};
}

Result<ObservedPage> PostgresAdapter::observe(const std::string& kind, const std::string& after) {
  if (after.empty()) TRY(open_cursor(kind));
  // `after` is the number of pages that the caller has received, which must match the cursor.
  if (!calls_.in_transaction() || (!after.empty() && after != std::to_string(observed_pages_)))
    return fail(Errc::unavailable,
                "the database transaction that was reading rows for the reconciliation ended "
                "early. The reconciliation must start again");
  TRY_ASSIGN(const Table fetched,
             in_cursor("fetch forward " + std::to_string(observed_rows_max) + " from observed"));
  ObservedPage page;
  for (const Table::Row& row : fetched.rows) {
    TRY_ASSIGN(json::Value document, json::parse(text_in(row, 1)));
    page.items.push_back({text_in(row, 0), std::move(document)});
  }
  if (fetched.rows.size() == observed_rows_max) {
    page.next = std::to_string(++observed_pages_);
  } else if (!calls_.run("commit")) {
    calls_.close();
  }
  return page;
}

}  // namespace
}  // namespace postgres

Result<std::unique_ptr<integration::Adapter>> make_postgres_adapter(
    const integration::AdapterContext& context) {
  TRY_ASSIGN(postgres::PostgresSettings settings, postgres::read_settings(context));
  return std::unique_ptr<integration::Adapter>{
      std::make_unique<postgres::PostgresAdapter>(context.name, std::move(settings))};
}

}  // namespace mainstay::adapters
