mainstay_test(tool_test
  SOURCES backup_run_test.cpp bench_test.cpp command_tree_test.cpp context_test.cpp data_test.cpp drill_room_test.cpp flow_test.cpp
          held_signals_test.cpp import_test.cpp kit_test.cpp map_test.cpp metrics_test.cpp output_test.cpp programs_test.cpp
          restore_take_over_test.cpp restore_time_test.cpp scratch_test.cpp service_test.cpp sla_test.cpp spelling_test.cpp status_test.cpp
          tool_test.cpp trust_test.cpp watch_test.cpp help_test.cpp import_wording_test.cpp events_test.cpp retention_test.cpp
  DEPENDS mainstay_tool mainstay_api mainstay_backup mainstay_tls Boost::json)
mainstay_test(deploy_test SOURCES demo_test.cpp deploy_test.cpp local_node_test.cpp DEPENDS mainstay_tool mainstay_api)
mainstay_test(doctor_test SOURCES doctor/document_test.cpp doctor/findings_test.cpp member_plan_test.cpp print_test.cpp
                                  doctor/cluster_cases.cpp doctor/conditions_services_test.cpp doctor/conditions_regions_test.cpp
             DEPENDS mainstay_tool)
mainstay_test(collect_test SOURCES doctor/collect_test.cpp
              DEPENDS mainstay_tool mainstay_api mainstay_store Boost::json PkgConfig::ARCHIVE)
mainstay_test(backup_command_test
              SOURCES backup_test.cpp drill_test.cpp restore_open_test.cpp restore_plan_test.cpp restore_test.cpp
                      ${CMAKE_SOURCE_DIR}/tests/unit/store/store_fixture.cpp
              DEPENDS mainstay_tool mainstay_api mainstay_backup mainstay_store mainstay_wire)
mainstay_test(restart_test SOURCES drill_zone_test.cpp restart_test.cpp sparing_test.cpp upgrade_test.cpp
             DEPENDS mainstay_tool mainstay_api Boost::json)
mainstay_test(region_command_test SOURCES region_test.cpp DEPENDS mainstay_tool mainstay_api Boost::json)
