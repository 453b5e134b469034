mainstay_test(torture_test
  SOURCES crash_image_test.cpp evidence_test.cpp mes_test.cpp numbered_test.cpp packet_test.cpp packet_switch_test.cpp plan_test.cpp
          region_history_test.cpp registers_test.cpp report_test.cpp sites_test.cpp
          sprint_test.cpp time_probe_test.cpp timeline_test.cpp workers_test.cpp accounts_test.cpp hook_test.cpp
          ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp recovery_test.cpp
  DEPENDS mainstay_torture mainstay_store mainstay_wire
  DEFINITIONS SCRIBE="$<TARGET_FILE:torture_scribe>" HOOK="$<TARGET_FILE:mainstay_torture_hook>")
add_executable(torture_scribe scribe.cpp)
target_link_libraries(torture_scribe PRIVATE mainstay_options)
add_dependencies(torture_test torture_scribe mainstay_torture_hook)
