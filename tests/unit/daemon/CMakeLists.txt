# The example of docs/writing-an-adapter.md, as somebody else would build it.
add_library(line_printer MODULE ${CMAKE_SOURCE_DIR}/tests/system/install/consumer/line_printer.cpp)
target_link_libraries(line_printer PRIVATE mainstay_options mainstay_integration)
mainstay_test(daemon_test
  SOURCES adapter_libraries_test.cpp adapters_test.cpp check_files_test.cpp load_report_test.cpp request_meter_test.cpp
          server_meter_test.cpp
          monitor_test.cpp process_meter_test.cpp services_test.cpp
  DEPENDS mainstay_api mainstay_daemon mainstay_daemon_adapters mainstay_integration mainstay_tls
  DEFINITIONS LINE_PRINTER="$<TARGET_FILE:line_printer>" NO_ADAPTER="$<TARGET_FILE:no_adapter>" MAINSTAY_RELEASE="${PROJECT_VERSION}"
              EDITION_SERVICE="$<TARGET_FILE:edition_service>" TRYTON_LIBRARY="$<TARGET_FILE:mainstay_tryton>")
add_library(no_adapter MODULE no_adapter.cpp)
add_library(edition_service MODULE edition_service.cpp)
target_link_libraries(edition_service PRIVATE mainstay_options mainstay_actors_kit)
target_compile_options(edition_service PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>) # The installed package sets this for users.
add_dependencies(daemon_test line_printer no_adapter edition_service mainstay_tryton)
mainstay_test(checked_program_test
  SOURCES checked_program_test.cpp content_hash_test.cpp
  DEPENDS mainstay_actor_engine mainstay_config mainstay_daemon_adapters)
mainstay_test(sample_files_test SOURCES sample_files_test.cpp DEPENDS mainstay_daemon mainstay_daemon_adapters mainstay_integration)
add_dependencies(sample_files_test mainstay_tryton)
mainstay_test(windows_files_test
  SOURCES windows_files_test.cpp
  DEPENDS mainstay_actors_adapters_mqtt mainstay_actors_adapters_tryton mainstay_backup mainstay_daemon_adapters)
