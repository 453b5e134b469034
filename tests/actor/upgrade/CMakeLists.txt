mainstay_test(actor_upgrade_test
  SOURCES prober_test.cpp rehearser_test.cpp shadow_reader_test.cpp upgrader_test.cpp
          workload_watch_test.cpp ../../unit/replication/store/store_fixture.cpp
  DEPENDS mainstay_actors_upgrade mainstay_api mainstay_integration_operations mainstay_wire Boost::json)
