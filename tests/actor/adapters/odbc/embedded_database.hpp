// A fake ODBC driver for tests, which stores its data in SQLite. Its ODBC functions replace those
// of the driver manager in the test program. Only one thread may use it at a time.
//
// The fake translates each product's SQL dialect to SQLite. It therefore tests the adapter's logic,
// but not whether a real server accepts the SQL. It has these conventions:
//
// - A stored procedure is a table that receives the arguments of each call.
// - A column type with the prefix "text ", such as "text decimal(9,2)", keeps all digits.
// - The database's clock always shows 2026-01-15T12:00:00.
// - The non-Unicode columns of SQL Server and Oracle cannot store the character 中.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "actors/adapters/odbc/driver.hpp"

struct sqlite3;

namespace mainstay::adapters::odbc {

// At most one instance may exist at a time, and it must outlive its connections.
class EmbeddedDatabase {
 public:
  explicit EmbeddedDatabase(const std::string& file);
  ~EmbeddedDatabase();
  EmbeddedDatabase(const EmbeddedDatabase&) = delete;
  EmbeddedDatabase& operator=(const EmbeddedDatabase&) = delete;

  // Runs SQL directly, as the external system would. In the result, "|" separates cells and ";"
  // ends each row.
  std::string run(const std::string& sql);

  const std::string path;
  std::string product = "PostgreSQL";
  std::string last_login;  // The connection string of the last login.
  // Regular expressions and their replacements. They are applied to each statement before its
  // dialect is translated.
  std::map<std::string, std::string> rewrites;
  // A hook for injecting failures. It is called with "connect" at login, with the text of each
  // statement before it runs, and with "committed" before the reply to a commit. If the result has
  // an SQLSTATE, that step fails.
  std::function<DriverFailure(const std::string&)> on_step;

 private:
  sqlite3* own_;
};

}  // namespace mainstay::adapters::odbc
