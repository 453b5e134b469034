mainstay_test(http_test
  SOURCES agent_check_test.cpp client_test.cpp gzip_test.cpp idle_test.cpp request_reader_test.cpp router_test.cpp
          server_test.cpp stream_test.cpp target_test.cpp tls_test.cpp borrowing_test.cpp buffer_budget_test.cpp static_files_test.cpp
          rounds_test.cpp
  DEPENDS mainstay_http mainstay_tls Boost::json ZLIB::ZLIB)
