// Reads what an ODBC connection string and the driver manager's files say about a connection. The
// access test needs this, because ODBC itself cannot connect without logging in.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace mainstay::adapters::odbc {

// Returns the value of a keyword in a connection string, or "". `keyword` must be in lower case. A
// value in braces may contain a semicolon.
std::string value_in(std::string_view connection, std::string_view keyword);

// Returns the library that odbcinst.ini names for a driver, or "".
std::string library_of_driver(std::string_view driver);

struct ServerAddress {
  std::string host;
  std::string port;
};

// Returns the server that the connection string or its data source names. It returns nullopt unless
// they state one host and its port, because only the driver knows the defaults.
std::optional<ServerAddress> server_address_in(std::string_view connection);

}  // namespace mainstay::adapters::odbc
