// The inbound half of the PostgreSQL adapter. It reads the outbox tables, into which the external
// system writes its messages. It then consumes the rows that the hub has acknowledged, which means
// that it marks or deletes them. It is not thread-safe.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/adapters/postgres/connection.hpp"
#include "actors/adapters/postgres/outbox_history.hpp"
#include "actors/adapters/postgres/outbox_order.hpp"
#include "actors/adapters/postgres/postgres_settings.hpp"

namespace mainstay::adapters::postgres {

// fetch(), acknowledge() and backfill() implement the functions of the same names in
// integration::Adapter.
class OutboxReader {
 public:
  // `settings` and `connection` must outlive the reader.
  OutboxReader(std::string name, const PostgresSettings& settings, Connection& connection);

  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max);
  Result<void> acknowledge(const std::string& position);
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max);

  // Sets the messages whose rows acknowledge() must neither mark nor delete. Each message is named
  // as ID@VERSION.
  void keep(const std::set<std::string>& messages) { kept_ = messages; }

  // Whether the last fetch found rows that wait for an older transaction to end.
  bool is_held_back() const { return held_back_; }

 private:
  // The state of the database server, which each fetch queries.
  struct Server {
    std::uint64_t horizon = 0;  // The ID of the oldest transaction that may still write rows.
    bool is_standby = false;
    History history;
  };

  Result<bool> query_boolean(const Statement& statement);
  Result<Server> server();
  // Builds the error that stops reading after a restore or failover of the database.
  Failure history_changed(const std::string& why) const;
  // Fails if the database has changed so that reading on from `position` could skip rows. The next
  // three functions provide its evidence.
  Result<void> check_history(const ReadPosition& position, const Server& now);
  Result<bool> skips_no_row(const ReadPosition& position);
  Result<bool> newest_row_was_read(const ReadPosition& position);
  Result<std::vector<std::string>> hashes_at(const OutboxPosition& at);
  // Fails if rows carry transaction IDs that this server has not assigned yet.
  Result<void> check_foreign_rows();
  Result<std::vector<OutboxRow>> rows_of(const Statement& statement);
  // Returns the rows after the page that may be earlier events than a row of the page.
  Result<std::vector<OutboxRow>> rows_after(const std::vector<OutboxRow>& page);
  Result<integration::Page> read(ReadPosition& position, const Server& now,
                                 std::size_t messages_max);
  // These two functions log warnings, about a transaction that blocks reading and about rows that
  // no fetch will read.
  void report_late(std::uint64_t horizon);
  void report_unread(const ReadPosition& position);

  const std::string name_;
  const PostgresSettings& settings_;
  Connection& connection_;
  // A checksum of the outbox table names, as stored in ReadPosition::tables.
  const std::string tables_;
  // Selects the query with which server() asks for the system identifier and the timeline. It is an
  // index into `history_columns` (outbox_reader.cpp), and advances when the server rejects a query.
  std::size_t history_query_ = 0;
  bool held_back_ = false;
  // The messages, as ID@VERSION, whose rows acknowledge() must neither mark nor delete.
  std::set<std::string> kept_;
  // The last position up to which acknowledge() left no row to mark or delete.
  std::optional<OutboxPosition> acknowledged_;
  // The rows after the read position that were already delivered to keep the order of events. The
  // set is valid only if the next fetch continues at `returned_`. Otherwise these rows are
  // delivered again, and the hub drops the duplicates.
  std::set<std::pair<OutboxPosition, std::string>> delivered_early_;
  // The position that the last fetch returned.
  std::string returned_;
  MonotonicTime last_late_report_{};
  MonotonicTime next_unread_report_{};
  std::set<std::string> tables_with_unread_rows_;
};

}  // namespace mainstay::adapters::postgres
