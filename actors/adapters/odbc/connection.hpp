// An ODBC connection that opens on demand and enforces a timeout on every call. Use it from one
// thread.
//
// Many ODBC drivers wait forever for a silent server, so each call runs on its own thread. If a
// call misses its deadline, the connection is abandoned to that thread. The thread closes it
// without committing when the driver returns.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/adapters/odbc/dialect.hpp"
#include "actors/adapters/odbc/driver.hpp"
#include "actors/adapters/sql/timeouts.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters::odbc {

struct ConnectionOptions {
  std::string connection;     // An ODBC connection string.
  std::string password_file;  // This is "" if there is no password file.
  // If this is "", the dialect is chosen by the product name that the driver reports.
  std::string dialect;
  sql::Timeouts timeouts;
};

// All calls can fail with invalid_argument (the database rejects the statement), unauthorized,
// unavailable or deadline_exceeded. After an error, the connection is closed and its transaction
// has ended.
class Connection {
 public:
  explicit Connection(ConnectionOptions options) : options_{std::move(options)} {}
  ~Connection() { close(); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Connects if necessary. The result is never null.
  Result<const Dialect*> open();
  // Ensures a session on which the setup `statement`, such as a change of the date format, has run.
  // If the current session has run another setup statement, it reconnects first. "" requests the
  // login's default settings. REQUIRES: no transaction is open.
  Result<void> open_with(const std::string& statement);
  // REQUIRES: open() has succeeded since the last error. run() never reconnects by itself, so a
  // transaction is never continued on another connection.
  Result<Rows> run(const Statement& statement);
  Result<void> begin();
  // After any error except invalid_argument, the transaction may have been committed.
  Result<void> commit();
  void close();
  // Returns the dialect of the last connection, or null before the first.
  const Dialect* dialect() const { return dialect_; }

  // Checks that this host has the password file, the data source and the driver. If the server's
  // host and port are stated, it also checks that they can be reached.
  Result<void> test_without_login() const;

 private:
  using Call = std::function<Answer(Driver&)>;

  // Loads the driver, logs in and chooses the dialect.
  Result<void> connect();
  // Applies the dialect's session settings, such as the statement timeout.
  Result<void> prepare_session();
  // Runs the call on its own thread. If it misses the deadline, the connection is abandoned.
  Answer in_time(Call call, Millis timeout);
  // Runs the call with the statement timeout. After a failure, it classifies the error and closes
  // the connection.
  Result<Rows> checked(Call call);
  // Converts a driver's failure to an Error. It may run a query to test whether the connection
  // works.
  Error error_for(const DriverFailure& failure);

  const ConnectionOptions options_;
  std::shared_ptr<Driver> driver_;
  const Dialect* dialect_ = nullptr;
  // The setup statement that has run on this session, or "".
  std::string opened_with_;
  // Drivers that are still held by calls that missed their deadline.
  std::vector<std::weak_ptr<Driver>> abandoned_;
};

}  // namespace mainstay::adapters::odbc
