#include "actors/adapters/odbc/attributes.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay::adapters::odbc {
namespace {

class OdbcAttributes : public testing::Test {
 protected:
  OdbcAttributes() {
    std::filesystem::create_directory(directory);
    ::setenv("ODBCSYSINI", directory.c_str(), 1);
    ::setenv("ODBCINI", (directory + "/user.ini").c_str(), 1);
  }
  ~OdbcAttributes() override {
    ::unsetenv("ODBCSYSINI");
    ::unsetenv("ODBCINI");
    std::filesystem::remove_all(directory);
  }

  static std::string server(std::string_view connection) {
    const auto found = server_address_in(connection);
    return found ? found->host + " " + found->port : "none";
  }

  const std::string directory = testing::TempDir() + "odbc-" + std::to_string(::getpid());
};

TEST_F(OdbcAttributes, AServerNeedsOneHostAndItsPort) {
  EXPECT_EQ(server("PWD={a;Port=1};SERVER=db; Port=3306"), "db 3306");
  EXPECT_EQ(server("Servername=db;Port=5432"), "db 5432");
  EXPECT_EQ(server("Server=tcp:db, 1433"), "db 1433");
  EXPECT_EQ(server("ServerName=//db:1521/WMS"), "db 1521");
  for (const char* unknown : {"Server=db", "Server=a,b;Port=1", "Server=/run/db;Port=1",
                              "Server=db\\mes;Port=1", "Server=db;Port=0", "DSN=absent"})
    EXPECT_EQ(server(unknown), "none") << unknown;
}

TEST_F(OdbcAttributes, TheConnectionStringOverridesItsDataSource) {
  std::ofstream{directory + "/odbc.ini"}
      << "[other]\nServer=other\n[WMS]\r\n; Server = old\nServer\t= db\r\nPort = 3306\n";
  EXPECT_EQ(server("DSN=wms"), "db 3306");
  EXPECT_EQ(server("DSN=wms;Port=3307"), "db 3307");
  std::ofstream{directory + "/user.ini"} << "[wms]\nServer=own\nPort=1\n";
  EXPECT_EQ(server("DSN=wms"), "own 1");
}

TEST_F(OdbcAttributes, ADriverNamesItsLibrary) {
  std::ofstream{directory + "/odbcinst.ini"}
      << "[A]\nDriver=/a.so\n[B]\nDriver=/b.so\nDriver64=/c.so\n";
  EXPECT_EQ(library_of_driver("a"), "/a.so");
  EXPECT_EQ(library_of_driver("B"), "/c.so");
  EXPECT_EQ(library_of_driver("C"), "");
}

}  // namespace
}  // namespace mainstay::adapters::odbc
