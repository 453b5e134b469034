mainstay_test(events_test SOURCES cluster_watch_test.cpp crash_watch_test.cpp event_log_test.cpp region_watch_test.cpp row_watch_test.cpp
              DEPENDS mainstay_events mainstay_integration_operations mainstay_api Boost::json)
