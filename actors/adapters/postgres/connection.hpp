// One connection to a PostgreSQL server. It connects on demand and reconnects after a failure. Only
// this class uses libpq. Use it from one thread.
//
// A call takes at most the statement timeout plus a grace period. If it must connect first, it may
// also take the connect timeout for each host.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/postgres/statements.hpp"
#include "actors/adapters/sql/sqlstate.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters::postgres {

using sql::SqlFailure;
using sql::Stage;

// The result of a statement.
struct Table {
  using Row = std::vector<std::optional<std::string>>;  // A NULL value is nullopt.
  std::vector<Row> rows;
  std::uint64_t affected = 0;
  std::string command;  // The server's command tag, such as "COMMIT".
};

// Returns a cell's text, or "" for NULL.
inline std::string text_in(const Table::Row& row, std::size_t column) {
  return row.at(column).value_or("");
}

using Answer = std::expected<Table, SqlFailure>;

struct ConnectionOptions {
  // `conninfo` is a libpq connection string. `application` is the name that the server shows for
  // the session.
  std::string conninfo;
  std::string application;
  std::string listen;        // The channel to LISTEN on, or "" for none.
  Millis connect_timeout{};  // The timeout for each host.
  // The server enforces this timeout. The client waits one second longer.
  Millis statement_timeout{};
};

class Connection {
 public:
  explicit Connection(ConnectionOptions options);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  Answer run(const Statement& statement);
  Answer run(std::string sql) { return run(Statement{std::move(sql), {}}); }

  // Like run(), for a caller that needs no SQLSTATE. Errors: those of sql::error_of().
  Result<Table> query(const Statement& statement);
  // Waits at most `longest` for a NOTIFY. Returns true if one has arrived since the last call.
  // Errors: unavailable if there is no connection or it broke. The next statement then reports the
  // cause.
  Result<bool> wait_for_notification(Millis longest);

  // Reads the files that the connection string names, and connects to the server, but sends
  // nothing. Errors: unavailable, and those of reading a file.
  Result<void> test_without_login() const;

  bool in_transaction() const;
  // Closes the connection. The server rolls back any open transaction.
  void close();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::adapters::postgres
