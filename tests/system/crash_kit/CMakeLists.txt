# The crash kit on the example adapter, on the kinds of the tree, and on an adapter that does wrong: that one it must find.
foreach(library line_printer careless)
  add_library(crash_kit_${library} MODULE)
  target_link_libraries(crash_kit_${library} PRIVATE mainstay_options mainstay::integration)
  mainstay_stage_programs(crash_kit_${library})
endforeach()
target_sources(crash_kit_line_printer PRIVATE ${CMAKE_SOURCE_DIR}/tests/system/install/consumer/line_printer.cpp)
target_sources(crash_kit_careless PRIVATE careless.cpp)
mainstay_system_test(crash_kit_test MODULE tests.system.crash_kit.kinds_test FULL_SIZE MAINSTAY_FLOWS LABELS system)
mainstay_system_test(crash_kit_rules_test MODULE tests.system.crash_kit.rules_test LABELS system)
mainstay_system_test(crash_kit_counterparts_test MODULE tests.system.crash_kit.counterparts_test FULL_SIZE MAINSTAY_FLOWS
                     LABELS integration TIMEOUT 1800)
