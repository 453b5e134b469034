mainstay_test(placement_test
  SOURCES pause_test.cpp plan_test.cpp quarantine_test.cpp region_role_test.cpp rows_test.cpp shared_pause_test.cpp epoch_test.cpp
          link_history_test.cpp access_test.cpp
  DEPENDS mainstay_placement)
