#include "actors/adapters/odbc/attributes.hpp"

#include <cstdlib>
#include <fstream>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::odbc {

namespace {

std::string variable_or(const char* name, const std::string& otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : otherwise;
}

std::string system_ini_file(const std::string& name) {
  return variable_or("ODBCSYSINI", "/etc") + "/" + name;
}

// Returns a section of an INI file in the form of a connection string, or "".
std::string ini_section(const std::string& path, std::string_view name) {
  constexpr std::string_view blanks = " \t\r";
  std::ifstream file{path};
  std::string attributes;
  bool is_inside = false;
  for (std::string text; std::getline(file, text);) {
    const std::string_view line = trimmed(text, blanks);
    if (line.starts_with('[')) is_inside = lower(line) == "[" + lower(name) + "]";
    const std::size_t equals = line.find('=');
    if (!is_inside || equals == line.npos || line.starts_with('#') || line.starts_with(';'))
      continue;
    attributes.append(trimmed(line.substr(0, equals), blanks)).append("={");
    attributes.append(trimmed(line.substr(equals + 1), blanks)).append("};");
  }
  return attributes;
}

// A data source of the user hides one of the system.
std::string data_source_named(std::string_view name) {
  const std::string user_file = variable_or("ODBCINI", variable_or("HOME", "") + "/.odbc.ini");
  const std::string own = ini_section(user_file, name);
  return own.empty() ? ini_section(system_ini_file("odbc.ini"), name) : own;
}

// Splits Oracle's form "//host:port/service" or SQL Server's form "tcp:host,port".
std::optional<ServerAddress> joined_address(std::string_view text) {
  const bool is_oracle = text.starts_with("//");
  if (is_oracle) text = text.substr(2, text.find('/', 2) - 2);
  if (text.starts_with("tcp:")) text.remove_prefix(text.find(':') + 1);
  const std::size_t separator = text.find(is_oracle ? ':' : ',');
  if (separator == text.npos) return std::nullopt;
  return ServerAddress{std::string{text.substr(0, separator)},
                       std::string{trimmed(text.substr(separator + 1))}};
}

}  // namespace

std::string value_in(std::string_view connection, std::string_view keyword) {
  for (std::size_t equals = 0; (equals = connection.find('=')) != connection.npos;) {
    const std::size_t semicolon = connection.rfind(';', equals);
    const std::size_t start = connection.find_first_not_of("; ", semicolon + 1);
    const bool is_wanted = lower(connection.substr(start, equals - start)) == keyword;
    connection.remove_prefix(equals + 1);
    const bool is_quoted = connection.starts_with('{');
    if (is_quoted) connection.remove_prefix(1);
    const std::string_view value = connection.substr(0, connection.find(is_quoted ? '}' : ';'));
    if (is_wanted) return std::string{value};
    connection.remove_prefix(value.size());
  }
  return "";
}

std::string library_of_driver(std::string_view driver) {
  const std::string file = system_ini_file(variable_or("ODBCINSTINI", "odbcinst.ini"));
  const std::string attributes = ini_section(file, driver);
  const std::string preferred = value_in(attributes, "driver64");
  return preferred.empty() ? value_in(attributes, "driver") : preferred;
}

std::optional<ServerAddress> server_address_in(std::string_view connection) {
  const std::string source = data_source_named(value_in(connection, "dsn"));
  ServerAddress server;
  for (const std::string_view attributes : {connection, std::string_view{source}}) {
    if (server.host.empty()) server.host = value_in(attributes, "server");
    if (server.host.empty()) server.host = value_in(attributes, "servername");
    if (server.port.empty()) server.port = value_in(attributes, "port");
  }
  if (const auto joined = joined_address(server.host)) server = *joined;
  // A slash belongs to the path of a socket, and a backslash to an instance of SQL Server.
  const bool is_host =
      !server.host.empty() && server.host.find_first_of("/\\") == std::string::npos;
  if (!is_host || !is_whole_number(server.port) || server.port == "0") return std::nullopt;
  return server;
}

}  // namespace mainstay::adapters::odbc
