# The tests that need a database server are in tests/system/integration/odbc.
mainstay_test(adapters_odbc_test SOURCES attributes_test.cpp odbc_test.cpp window_test.cpp DEPENDS mainstay_actors_adapters_odbc)

pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
mainstay_test(adapters_odbc_database_test
  OWN_PROGRAM
  SOURCES connection_test.cpp poller_test.cpp writer_test.cpp embedded_database.cpp
  DEPENDS mainstay_actors_adapters_odbc PkgConfig::RE2 PkgConfig::SQLITE PkgConfig::TOMLPLUSPLUS)
