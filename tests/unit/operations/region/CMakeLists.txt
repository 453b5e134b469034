mainstay_test(region_test
  SOURCES actions_test.cpp arbiter_test.cpp fault_test.cpp keeper_test.cpp link_test.cpp replicator_test.cpp settle_test.cpp
          source_test.cpp status_test.cpp receiver_test.cpp
  DEPENDS mainstay_placement mainstay_region)
