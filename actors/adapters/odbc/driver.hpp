// A thin wrapper for one connection through the ODBC driver manager. Only this class uses unixODBC.
// Its calls may block indefinitely. Use it from one thread at a time.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/adapters/odbc/column.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters::odbc {

// An SQL statement with a value for each "?" in it.
struct Statement {
  std::string sql;
  std::vector<Parameter> parameters = {};
};

// The first result set of a statement.
struct Rows {
  std::vector<Column> columns;
  std::vector<Row> rows;
  // The number of changed rows, or -1 if the driver does not report it.
  std::int64_t affected = -1;
};

struct DriverFailure {
  std::string sqlstate;
  std::int32_t native = 0;  // The database's own error number.
  std::string message;
};

using Answer = std::expected<Rows, DriverFailure>;

// The databases and drivers that need special handling.
struct Quirks {
  bool is_sql_server = false;
  bool is_mysql = false;
  // Microsoft's driver sends "long" text parameters as the legacy type ntext.
  bool sends_ntext = false;
  bool cuts_at_nul = false;  // MariaDB's driver truncates UTF-16 text at its first NUL character.
};

// The names that the driver manager knows on this host. The keys are in lower case.
struct Registry {
  std::set<std::string> drivers;
  std::map<std::string, std::string> data_sources;  // The values name their drivers.
};

class Driver {
 public:
  Driver() = default;
  ~Driver();  // Rolls back any open transaction and disconnects.
  Driver(const Driver&) = delete;
  Driver& operator=(const Driver&) = delete;

  // Loads no driver. Call it only on a new object, instead of connect().
  Registry registry();
  // On success, the result has one cell with the name of the database product.
  Answer connect(const std::string& connection, Millis timeout);
  // Fails if any of the statement's results is an error.
  Answer execute(const Statement& statement, Millis timeout);
  Answer begin();
  // Commits the transaction or rolls it back. Without a transaction, it does nothing.
  Answer end(bool commits);

 private:
  bool make_environment();

  void* environment_ = nullptr;
  void* connection_ = nullptr;
  bool connected_ = false;
  bool in_transaction_ = false;
  Quirks quirks_;
};

}  // namespace mainstay::adapters::odbc
