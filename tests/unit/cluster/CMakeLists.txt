mainstay_test(cluster_test
  SOURCES changes_test.cpp cluster_view_test.cpp dead_letters_test.cpp node_port_test.cpp service_levels_test.cpp safe_stop_test.cpp
          node_report_test.cpp zones_test.cpp
  DEPENDS mainstay_cluster mainstay_api Boost::json)
