mainstay_test(actor_services_test
  SOURCES low_stock_test.cpp service_levels_test.cpp ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp
  DEPENDS mainstay_actors_service_host mainstay_actors_services mainstay_api Boost::json)
