// An SQLite database behind the ODBC functions, which replace the driver manager's in this program.
// It translates each dialect, so it tests the adapter's logic, but not whether a real server
// accepts the SQL. A procedure is a table that receives the arguments of each call. A type with the
// prefix "text ", such as "text decimal(9,2)", keeps all digits. The clock shows
// 2026-01-15T12:00:00, and the narrow columns of SQL Server and Oracle lack the character 中. One
// thread at a time.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "actors/adapters/odbc/driver.hpp"

struct sqlite3;

namespace mainstay::adapters::odbc {

// At most one may exist, and it must outlive its connections.
class EmbeddedDatabase {
 public:
  explicit EmbeddedDatabase(const std::string& file);
  ~EmbeddedDatabase();
  EmbeddedDatabase(const EmbeddedDatabase&) = delete;
  EmbeddedDatabase& operator=(const EmbeddedDatabase&) = delete;

  // Runs SQL as the external system. In the result, "|" separates cells and ";" ends each row.
  std::string run(const std::string& sql);

  const std::string path;
  std::string product = "PostgreSQL";
  std::string last_login;  // the connection string
  // Regular expressions and their replacements, which apply before the translation.
  std::map<std::string, std::string> rewrites;
  // Is called with "connect", before each statement, and with "committed" before the reply to a
  // commit. A result with an SQLSTATE makes that step fail.
  std::function<DriverFailure(const std::string&)> on_step;

 private:
  sqlite3* own_;
};

}  // namespace mainstay::adapters::odbc
