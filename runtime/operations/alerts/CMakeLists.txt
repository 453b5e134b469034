# Alerts share the Chinese wording of the findings with the web console.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(wording ${CMAKE_SOURCE_DIR}/clients/console/src/pages/overview/chinese.ts)
set(embed ${CMAKE_SOURCE_DIR}/config/cmake/embed_findings.py)
set(table ${CMAKE_CURRENT_BINARY_DIR}/chinese_findings.cpp)
add_custom_command(OUTPUT ${table} COMMAND Python3::Interpreter -B ${embed} ${wording} ${table} DEPENDS ${wording} ${embed} VERBATIM)

mainstay_library(alerts
  SOURCES definition.cpp delivery.cpp disk_trend.cpp formats.cpp message.cpp notifier.cpp tracker.cpp ${table}
          causes.cpp finding_gauges.cpp memory.cpp
  DEPENDS mainstay_base mainstay_doctor mainstay_metrics mainstay_sys
  PRIVATE_DEPENDS mainstay_config mainstay_remote mainstay_tls PkgConfig::CURL)
