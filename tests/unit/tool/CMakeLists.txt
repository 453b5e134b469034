mainstay_test(tool_test
  SOURCES backup/backup_run_test.cpp lab/bench_test.cpp cli/command_tree_test.cpp context_test.cpp data_test.cpp drill/drill_room_test.cpp
          flow/flow_test.cpp held_signals_test.cpp records/import_test.cpp kit_test.cpp flow/map_test.cpp cluster/metrics_test.cpp
          output_test.cpp programs_test.cpp restore/restore_take_over_test.cpp restore/restore_time_test.cpp scratch_test.cpp
          cluster/service_test.cpp cluster/sla_test.cpp cli/spelling_test.cpp cluster/status_test.cpp tool_test.cpp trust_test.cpp
          records/watch_test.cpp cli/help_test.cpp records/import_position_test.cpp cluster/events_test.cpp cluster/retention_test.cpp
          flow/adapter_check_test.cpp
  DEPENDS mainstay_tool mainstay_api mainstay_backup mainstay_tls Boost::json
  DEFINITIONS MAINSTAY_QUICK=$<BOOL:${MAINSTAY_QUICK}>)
mainstay_test(deploy_test SOURCES lab/demo_test.cpp deploy/deploy_test.cpp
          deploy/deploy_pair_test.cpp local_node_test.cpp DEPENDS mainstay_tool mainstay_api)
mainstay_test(doctor_test SOURCES doctor/document_test.cpp doctor/findings_test.cpp cluster/member_plan_test.cpp print_test.cpp
                                  doctor/cluster_cases.cpp doctor/conditions_services_test.cpp doctor/conditions_regions_test.cpp
                                  doctor/adapter_cases.cpp
             DEPENDS mainstay_tool)
mainstay_test(collect_test SOURCES doctor/collect_test.cpp
              DEPENDS mainstay_tool mainstay_api mainstay_store Boost::json PkgConfig::ARCHIVE)
mainstay_test(backup_command_test
              SOURCES backup/backup_test.cpp drill/drill_test.cpp restore/restore_open_test.cpp restore/restore_plan_test.cpp
                      restore/restore_test.cpp backup/backup_context_test.cpp
                      ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp
              DEPENDS mainstay_tool mainstay_api mainstay_backup mainstay_store mainstay_wire)
mainstay_test(restart_test SOURCES drill/drill_zone_test.cpp cluster/restart_test.cpp cluster/safe_stop_test.cpp cluster/upgrade_test.cpp
             DEPENDS mainstay_tool mainstay_api Boost::json)
mainstay_test(region_command_test SOURCES region/region_test.cpp DEPENDS mainstay_tool mainstay_api Boost::json)
mainstay_test(data_commands_test SOURCES records/data_commands_test.cpp records/import_review_test.cpp
                                         records/import_check_test.cpp records/import_ledger_test.cpp records/import_mapping_test.cpp
              DEPENDS mainstay_tool mainstay_api Boost::json)
mainstay_test(node_commands_test
              SOURCES actor/actor_commands_test.cpp cluster/cluster_time_test.cpp cluster/service_letters_test.cpp
                      cluster/upgrade_run_test.cpp context_warning_test.cpp flow/adapter_poll_test.cpp records/answers_test.cpp
                      restore/restore_effects_test.cpp backup/backup_retire_test.cpp cluster/status_tree_test.cpp
                      cluster/status_summary_test.cpp
              DEPENDS mainstay_tool mainstay_api mainstay_backup Boost::json)
