// Rows are read in the order of their transaction IDs, and only below the horizon, which is the ID
// of the oldest running transaction. No further row can appear below the horizon, so the read
// position never skips a row.
//
// That guarantee ends if the database is restored or fails over, because it may then issue
// transaction IDs again. Each fetch therefore compares the server's history (its system identifier,
// timeline and start time) with the history in the position.
//
// An OutboxPosition is "transaction:id:table index". A ReadPosition holds two of them, `at` and
// `unacknowledged_after`, together with the history and hashes of the last rows. fetch() advances
// `at`, and acknowledge() consumes the rows between the two. Functions such as read_outboxes() and
// consume() (statements.hpp) only build SQL. in_order_of_events() sorts the rows of each ordering
// key by id, and may pull rows forward from later pages.
#include "actors/adapters/postgres/outbox_reader.hpp"

#include <algorithm>
#include <array>
#include <iterator>

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters::postgres {

namespace {

// The maximum number of rows that one statement marks or deletes.
constexpr std::size_t consumed_rows_max = 1000;
constexpr std::size_t recent_rows_max = 32;
constexpr Millis unread_report_every{60'000};

// SQL expressions that return the server's system identifier and timeline. Managed database
// services may forbid these functions, so each later variant returns "-" (unknown) for more of the
// values.
constexpr std::array history_columns{
    "(select system_identifier::text from pg_control_system()), case when pg_is_in_recovery() then "
    "'-' else left(pg_walfile_name(pg_current_wal_lsn()), 8) end",
    "(select system_identifier::text from pg_control_system()), '-'", "'-', '-'"};

// Builds a message from a result row. Starting at `first`, the columns are the message ID, the
// version, the ordering key (`subject`) and the body.
integration::RawMessage message_in(const Table::Row& row, std::size_t first,
                                   const OutboxTable& outbox) {
  integration::RawMessage message{.id = text_in(row, first),
                                  .version = text_in(row, first + 1),
                                  .type = outbox.type,
                                  .subject = text_in(row, first + 2),
                                  .body = text_in(row, first + 3)};
  if (!integration::fits_in_letter(message.body)) integration::set_kept_in(message, outbox.table);
  return message;
}

std::string checksum_of(const std::vector<OutboxTable>& outboxes) {
  std::uint32_t sum = 0;
  for (const OutboxTable& outbox : outboxes) sum = crc32c(outbox.table + " ", sum);
  return std::to_string(sum);
}

// Returns a key that identifies a row. The position alone is not enough, because rows in different
// partitions of a table can have the same position.
std::pair<OutboxPosition, std::string> identity_of(const OutboxRow& row) {
  return {row.at, row.message.id + "@" + row.message.version};
}

std::string hash_of_row(const OutboxRow& row) {
  return hex_of(xxh3_128(identity_of(row).second));
}

// Returns a short hash of a row's position and identity. The read position stores such entries for
// the last rows that were read (ReadPosition::recent_rows).
std::string recent_entry(const OutboxPosition& at, const std::string& hash) {
  return fmt::format("{:08x},", crc32c(to_string(at) + hash, 0));
}

// Appends a short hash of each of the last rows to `recent`, and drops the oldest hashes beyond
// `recent_rows_max`.
void remember(const std::vector<OutboxRow>& rows, std::string& recent) {
  for (std::size_t i = rows.size() - std::min(rows.size(), recent_rows_max); i < rows.size(); ++i) {
    const std::string entry = recent_entry(rows[i].at, hash_of_row(rows[i]));
    if (recent.size() >= recent_rows_max * entry.size()) recent.erase(0, entry.size());
    recent += entry;
  }
}

// Converts a position across all tables into the last (transaction, id) that it covers in one
// table. The table index breaks ties, so a table with a higher index has not yet been read at the
// position's own id. For example, 734:12:0 covers table 0 up to id 12, but table 1 only up to id
// 11.
OutboxPosition in_table(OutboxPosition position, std::size_t table) {
  if (table > position.table) position.id -= 1;
  return position;
}

}  // namespace

OutboxReader::OutboxReader(std::string name, const PostgresSettings& settings,
                           Connection& connection)
    : name_{std::move(name)},
      settings_{settings},
      connection_{connection},
      tables_{checksum_of(settings.outboxes)} {}

// Runs a query that returns a single boolean.
Result<bool> OutboxReader::query_boolean(const Statement& statement) {
  TRY_ASSIGN(const Table table, connection_.query(statement));
  return text_in(table.rows.at(0), 0) == "t";
}

// --- detecting a restore or failover of the database ---

Result<OutboxReader::Server> OutboxReader::server() {
  const Answer answer = connection_.run(
      fmt::format("select pg_snapshot_xmin(pg_current_snapshot())::text, pg_is_in_recovery(), {}, "
                  "extract(epoch from pg_postmaster_start_time())::text",
                  history_columns.at(history_query_)));
  if (!answer) {
    const bool rejected =
        verdict_of(answer.error(), Stage::before_commit) == integration::Verdict::refused;
    if (!rejected || history_query_ + 1 == history_columns.size())
      return Failure{error_of(answer.error())};
    log_warn("postgres",
             "{}: cannot identify the database server's history, so the adapter may not notice a "
             "failover or a move: {}",
             name_, to_string(answer.error()));
    ++history_query_;
    return server();
  }
  const Table::Row& row = answer->rows.at(0);
  // The position parser is used here only to parse the number.
  TRY_ASSIGN(const OutboxPosition horizon, parse_position(text_in(row, 0) + ":0:0"));
  return Server{horizon.transaction,
                text_in(row, 1) == "t",
                {text_in(row, 2), text_in(row, 3), text_in(row, 4)}};
}

Failure OutboxReader::history_changed(const std::string& why) const {
  return fail(Errc::invalid_argument,
              fmt::format("the database was restored, moved or replaced: {}. The adapter has "
                          "stopped reading, because its saved position would skip rows. Run "
                          "`mainstay flow position {} --reset` to read the outbox tables from the "
                          "beginning",
                          why, name_));
}

// Fails if the database was restored, replaced or failed over in such a way that reading on from
// `position` could skip rows.
Result<void> OutboxReader::check_history(const ReadPosition& position, const Server& now) {
  const History& saved = position.history;
  if (position.has_history() && has_changed(saved.system, now.history.system))
    return history_changed(fmt::format("its system identifier has changed from {} to {}",
                                       saved.system, now.history.system));
  if (position.stopped || now.horizon < position.at.transaction)
    return history_changed("its transaction IDs went back below the adapter's read position " +
                           to_string(position.at));
  if (!position.has_history()) return {};
  // A failover or a recovery changes the timeline. A changed start time alone is either a plain
  // restart or a restore of the server's files. In all these cases, the rows decide whether reading
  // can continue.
  const bool has_new_timeline = has_changed(saved.timeline, now.history.timeline);
  if (!has_new_timeline && !has_changed(saved.started, now.history.started)) return {};
  TRY_ASSIGN(const bool is_intact, skips_no_row(position));
  if (!has_new_timeline) {
    if (is_intact) return {};
    return history_changed(
        "after a restart of the server, the last row that the adapter read is missing, and there "
        "are unconsumed rows below its read position");
  }
  if (!is_intact || now.horizon <= position.at.transaction)
    return history_changed(
        fmt::format("a failover or a recovery has changed its timeline from {} to {}",
                    saved.timeline, now.history.timeline));
  log_info("postgres", "{}: the database is on the new timeline {}, and no row was skipped", name_,
           now.history.timeline);
  return {};
}

// Returns true if every row at or below the position is known to have been read.
Result<bool> OutboxReader::skips_no_row(const ReadPosition& position) {
  // If the last row that was read still exists, its transaction committed before the restore or
  // failover point. Every transaction after that point then has a higher ID.
  TRY_ASSIGN(const std::vector<std::string> hashes, hashes_at(position.at));
  if (std::find(hashes.begin(), hashes.end(), position.last_row) != hashes.end()) return true;
  // The last row that was read no longer exists. Reading can still continue if no unconsumed row
  // lies at or below the position.
  for (std::size_t i = 0; i < settings_.outboxes.size(); ++i) {
    TRY_ASSIGN(const bool may_be_unread,
               query_boolean(any_unconsumed(settings_.outboxes[i], settings_.consumed, {},
                                            in_table(position.at, i), kept_)));
    if (may_be_unread) return newest_row_was_read(position);
  }
  return true;
}

// Finds the newest row at or below the position that still exists, and returns true if it was read
// recently. If so, all transactions after the restore or failover have higher IDs than that row.
Result<bool> OutboxReader::newest_row_was_read(const ReadPosition& position) {
  if (position.recent_rows.empty()) return false;
  OutboxPosition newest;
  for (std::size_t i = 0; i < settings_.outboxes.size(); ++i) {
    const OutboxTable& outbox = settings_.outboxes[i];
    const OutboxPosition last = in_table(position.at, i);
    // Finds this table's last row at or below `last`, as the text "transaction:id:table index". {0}
    // is the transaction column, {1} the id column, {2} the table and {3} its index.
    TRY_ASSIGN(
        const Table found,
        connection_.query(
            {fmt::format("select concat({0}, ':', {1}, ':{3}') from {2} where ({0}, {1}::bigint) "
                         "<= ($1::xid8, $2::bigint) order by {0} desc, {1} desc limit 1",
                         quoted_name(outbox.transaction), quoted_name(outbox.id),
                         quoted_name(outbox.table), i),
             {std::to_string(last.transaction), std::to_string(last.id)}}));
    if (found.rows.empty()) continue;
    TRY_ASSIGN(const OutboxPosition at, parse_position(text_in(found.rows[0], 0)));
    newest = std::max(newest, at);
  }
  TRY_ASSIGN(const std::vector<std::string> hashes, hashes_at(newest));
  return std::ranges::any_of(hashes, [&](const std::string& hash) {
    return position.recent_rows.find(recent_entry(newest, hash)) != std::string::npos;
  });
}

// The hashes of the rows that have exactly this position.
Result<std::vector<std::string>> OutboxReader::hashes_at(const OutboxPosition& at) {
  const std::size_t tables = settings_.outboxes.size();
  // `before` is the position just before (transaction, id) in all tables. The max() prevents an
  // overflow.
  const OutboxPosition before{at.transaction, std::max(at.id, INT64_MIN + 1) - 1, tables};
  TRY_ASSIGN(const std::vector<OutboxRow> rows,
             rows_of(read_outboxes(settings_.outboxes, before, std::to_string(at.transaction + 1),
                                   tables)));
  std::vector<std::string> hashes;
  for (const OutboxRow& row : rows)
    if (row.at == at) hashes.push_back(hash_of_row(row));
  return hashes;
}

// Fails if a table has rows with transaction IDs that this server has not assigned yet. A restore
// from a dump causes this, because it keeps the IDs of the old server. Such rows would stay unread
// until this server reached their IDs.
Result<void> OutboxReader::check_foreign_rows() {
  for (const OutboxTable& outbox : settings_.outboxes) {
    const std::string foreign =
        quoted_name(outbox.transaction) + " >= pg_snapshot_xmax(pg_current_snapshot())";
    const std::string table = quoted_name(outbox.table);
    TRY_ASSIGN(const bool found,
               query_boolean(
                   {fmt::format("select exists (select 1 from {} where {})", table, foreign), {}}));
    if (found)
      return fail(
          Errc::invalid_argument,
          fmt::format("table {} has rows with the transaction IDs of another database "
                      "server, as after a restore from a dump. To make them readable, run "
                      "this in the database: update {} set {} = '1' where {}. Then run "
                      "`mainstay flow position {} --reset`",
                      outbox.table, table, quoted_name(outbox.transaction), foreign, name_));
  }
  return {};
}

// --- reading ---

Result<std::vector<OutboxRow>> OutboxReader::rows_of(const Statement& statement) {
  TRY_ASSIGN(const Table table, connection_.query(statement));
  std::vector<OutboxRow> rows;
  for (const Table::Row& row : table.rows) {
    // The columns are the table index, the transaction and the id, followed by the message.
    TRY_ASSIGN(const OutboxPosition at,
               parse_position(text_in(row, 1) + ":" + text_in(row, 2) + ":" + text_in(row, 0)));
    rows.push_back({at, message_in(row, 3, settings_.outboxes.at(at.table))});
  }
  return rows;
}

// Returns the rows after the page that may have to be delivered before one of the page's rows, to
// keep the order of events.
Result<std::vector<OutboxRow>> OutboxReader::rows_after(const std::vector<OutboxRow>& page) {
  std::vector<OutboxRow> later;
  for (std::size_t i = 0; i < settings_.outboxes.size(); ++i) {
    std::set<std::string> subjects;
    std::int64_t highest = INT64_MIN;
    for (const OutboxRow& row : page) {
      if (row.at.table != i || row.message.subject.empty()) continue;
      subjects.insert(row.message.subject);
      highest = std::max(highest, row.at.id);
    }
    if (subjects.empty()) continue;
    OutboxPosition after = in_table(page.back().at, i);
    // If the whole page is from one transaction, the rest of that transaction is not searched.
    // Those rows have higher ids, so they cannot be earlier events.
    if (page.front().at.transaction == after.transaction) after.id = INT64_MAX;
    TRY_ASSIGN(std::vector<OutboxRow> rows,
               rows_of(read_overtaken(settings_.outboxes[i], i, after, highest, subjects)));
    std::move(rows.begin(), rows.end(), std::back_inserter(later));
  }
  return later;
}

// Reads the next page, and advances `position` to its last row.
Result<integration::Page> OutboxReader::read(ReadPosition& position, const Server& now,
                                             std::size_t messages_max) {
  TRY_ASSIGN(std::vector<OutboxRow> rows,
             rows_of(read_outboxes(settings_.outboxes, position.at, std::to_string(now.horizon),
                                   messages_max)));
  integration::Page page;
  if (rows.empty()) return page;
  TRY_ASSIGN(std::vector<OutboxRow> later, rows_after(rows));
  page.more = rows.size() >= messages_max;
  // If acknowledge() has marked or deleted all rows of the earlier pages, the range of
  // unacknowledged rows starts with this page.
  if (acknowledged_ == position.at) position.unacknowledged_after = position.at;
  position.at = rows.back().at;
  position.last_row = hash_of_row(rows.back());
  if (settings_.consumed == Consumed::keep) remember(rows, position.recent_rows);
  // An earlier page may already have delivered some of these rows ahead of their position, to keep
  // the order of events. They are not delivered again.
  const auto is_delivered = [this](const OutboxRow& row) {
    return delivered_early_.contains(identity_of(row));
  };
  std::erase_if(rows, is_delivered);
  std::erase_if(later, is_delivered);
  std::erase_if(delivered_early_,
                [&position](const auto& row) { return row.first <= position.at; });
  for (OutboxRow& row : in_order_of_events(std::move(rows), std::move(later))) {
    if (row.at > position.at) delivered_early_.insert(identity_of(row));
    page.messages.push_back(std::move(row.message));
  }
  return page;
}

Result<integration::Page> OutboxReader::fetch(const std::string& position,
                                              std::size_t messages_max) {
  TRY_ASSIGN(ReadPosition next, parse_read_position(position));
  if (position != returned_) delivered_early_.clear();
  TRY_ASSIGN(const Server now, server());
  // The server's transaction IDs have gone backwards. The position records this, so that reading
  // stays stopped even after the IDs catch up again.
  if (next.has_history() && !next.stopped && !now.is_standby && now.horizon < next.at.transaction) {
    next.stopped = true;
    return integration::Page{{}, to_string(next), true};
  }
  TRY(check_history(next, now));
  if (!next.has_history()) TRY(check_foreign_rows());
  // A position without the server's identity (`history`) comes from an operator or an older
  // release. It also lacks the hash of its last row, so the hash is added.
  if (!next.has_history() && next.at != OutboxPosition{}) {
    TRY_ASSIGN(const std::vector<std::string> hashes, hashes_at(next.at));
    if (!hashes.empty()) next.last_row = hashes.back();
  }
  // The position records a range of rows that were read and must still be marked or deleted. If the
  // list of tables has changed, that range may cover rows that were never read, so it is dropped.
  if (next.tables != tables_) next.unacknowledged_after = next.at;
  next.tables = tables_;
  next.history.system = now.history.system;
  next.history.started = now.history.started;
  // A standby does not reveal its timeline ("-"), so the saved timeline is kept.
  if (now.history.timeline != "-" || next.history.timeline.empty())
    next.history.timeline = now.history.timeline;
  TRY_ASSIGN(integration::Page page, read(next, now, messages_max));
  // This must come after read(). report_unread() ignores a lost connection, and a read after a
  // reconnect could reach a server other than the one checked above.
  report_unread(next);
  returned_ = page.position = to_string(next);
  if (!page.messages.empty()) return page;
  TRY_ASSIGN(held_back_, query_boolean(rows_wait(settings_.outboxes, std::to_string(now.horizon))));
  if (held_back_) report_late(now.horizon);
  return page;
}

// Logs a warning that names the owner of a long-running transaction. Such a transaction delays all
// later rows. No row is lost, but an operator may have to end the transaction.
void OutboxReader::report_late(std::uint64_t horizon) {
  const MonotonicTime now = sys::monotonic_now();
  if (now - last_late_report_ < settings_.late_after) return;
  const Answer answer = connection_.run(
      {"select pid, coalesce(usename, ''), coalesce(application_name, ''), "
       "extract(epoch from now() - xact_start)::bigint from pg_stat_activity where backend_xid is "
       "not null and xact_start < now() - make_interval(secs => $1::int) order by xact_start limit "
       "1",
       {std::to_string(std::chrono::ceil<std::chrono::seconds>(settings_.late_after).count())}});
  if (!answer || answer->rows.empty()) return;
  last_late_report_ = now;
  const Table::Row& row = answer->rows.front();
  log_warn("postgres",
           "adapter {}: cannot read new rows until transaction {} ends. It has been open for {} s "
           "(process {}, user {}, application '{}')",
           name_, horizon, text_in(row, 3), text_in(row, 0), text_in(row, 1), text_in(row, 2));
}

// Logs a warning, once per table, about unconsumed rows that no fetch will ever read.
void OutboxReader::report_unread(const ReadPosition& position) {
  if (sys::monotonic_now() < next_unread_report_) return;
  next_unread_report_ = sys::monotonic_now() + unread_report_every;
  for (std::size_t i = 0; i < settings_.outboxes.size(); ++i) {
    const OutboxTable& outbox = settings_.outboxes[i];
    const auto found = query_boolean(any_unreachable(
        outbox, settings_.consumed, in_table(position.unacknowledged_after, i), kept_));
    if (!found) return;
    if (!*found)
      tables_with_unread_rows_.erase(outbox.table);
    else if (tables_with_unread_rows_.insert(outbox.table).second)
      log_warn("postgres",
               "{0}: table {1} has unconsumed rows that the adapter will not read, because their "
               "column {2} is NULL or below the read position. To read them, set {2} where it is "
               "NULL, and run `mainstay flow position {0} --reset`",
               name_, outbox.table, outbox.transaction);
  }
}

Result<void> OutboxReader::acknowledge(const std::string& position) {
  if (settings_.consumed == Consumed::keep) return {};
  TRY_ASSIGN(const ReadPosition done, parse_read_position(position));
  if (done.unacknowledged_after == done.at || done.stopped || done.tables != tables_) return {};
  // After a restore or failover, these transaction IDs may belong to rows that were never read, so
  // nothing is consumed. The next fetch checks the change.
  TRY_ASSIGN(const Server now, server());
  if (has_changed(done.history.system, now.history.system) ||
      has_changed(done.history.timeline, now.history.timeline) ||
      has_changed(done.history.started, now.history.started) || now.horizon <= done.at.transaction)
    return {};
  bool any_left = false;
  for (std::size_t i = 0; i < settings_.outboxes.size(); ++i) {
    const OutboxTable& outbox = settings_.outboxes[i];
    const OutboxPosition after = in_table(done.unacknowledged_after, i);
    const OutboxPosition last = in_table(done.at, i);
    // Consumes the rows in batches until a batch is not full.
    for (std::uint64_t affected = consumed_rows_max; affected >= consumed_rows_max;) {
      TRY_ASSIGN(const Table consumed, connection_.query(consume(outbox, settings_.consumed, after,
                                                                 last, consumed_rows_max, kept_)));
      affected = consumed.affected;
    }
    TRY_ASSIGN(const bool left,
               query_boolean(any_unconsumed(outbox, settings_.consumed, after, last, kept_)));
    any_left = any_left || left;
  }
  if (!any_left) acknowledged_ = done.at;
  return {};
}

Result<integration::Page> OutboxReader::backfill(const integration::Range& range,
                                                 const std::string& position,
                                                 std::size_t messages_max) {
  const OutboxTable* outbox = table_of(settings_.outboxes, range.type);
  if (outbox == nullptr)
    return fail(Errc::invalid_argument,
                "the adapter definition has no [[settings.outbox]] table for messages of type '" +
                    range.type + "'");
  PastRange past{range.from, range.to, INT64_MIN};
  if (!position.empty()) {
    // A backfill position is the id of the last row. The position parser is used only to parse that
    // number.
    TRY_ASSIGN(const OutboxPosition last, parse_position("0:" + position + ":0"));
    past.after = last.id;
  }
  TRY_ASSIGN(const Table table, connection_.query(read_past(*outbox, past, messages_max)));
  integration::Page page;
  page.position = position;
  for (const Table::Row& row : table.rows) {
    page.messages.push_back(message_in(row, 1, *outbox));
    page.position = text_in(row, 0);
  }
  page.more = page.messages.size() >= messages_max;
  return page;
}

}  // namespace mainstay::adapters::postgres
