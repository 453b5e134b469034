mainstay_library(http
  SOURCES agent_check.cpp borrowing.cpp client.cpp connection.cpp gzip.cpp message.cpp problem.cpp request_reader.cpp
          responder.cpp router.cpp server.cpp static_files.cpp stream.cpp target.cpp rounds.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_config mainstay_tls
  PRIVATE_DEPENDS Boost::json Threads::Threads ZLIB::ZLIB)
