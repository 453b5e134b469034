include(GNUInstallDirs)

# The adapters, for the daemon that runs them and for the tool that tries their files.
mainstay_library(daemon_adapters
  SOURCES adapter_kinds.cpp adapters.cpp definition_files.cpp file_trial.cpp libraries.cpp settings_checks.cpp mapping_trial.cpp
          sample_tester.cpp content_hash.cpp adapter_libraries.cpp
  DEPENDS mainstay_base mainstay_integration mainstay_sys
  PRIVATE_DEPENDS
    mainstay_actors_adapters_edi
    mainstay_actors_adapters_file
    mainstay_actors_adapters_http
    mainstay_actors_adapters_mqtt
    mainstay_actors_adapters_odbc
    mainstay_actors_adapters_postgres
    mainstay_config
    mainstay_text
    ${CMAKE_DL_LIBS})
target_compile_definitions(mainstay_daemon_adapters PRIVATE MAINSTAY_SHIPPED_ADAPTERS_DIR="${MAINSTAY_SHIPPED_ADAPTERS_DIR}")
# A library has its own copy of Mainstay's code. These functions replace the copy's, so that it logs in the program's level and format.
target_link_options(mainstay_daemon_adapters INTERFACE LINKER:--export-dynamic-symbol=_ZN8mainstay11log_enabledENS_8LogLevelE
                    LINKER:--export-dynamic-symbol=_ZN8mainstay8log_lineENS_8LogLevelESt17basic_string_viewIcSt11char_traitsIcEES4_)

mainstay_library(daemon
  SOURCES allocator.cpp check_files.cpp daemon.cpp load_report.cpp monitor.cpp process_meter.cpp request_meter.cpp
          server_meter.cpp services.cpp signals.cpp threads.cpp child_processes.cpp alerting.cpp programs.cpp
          formation_check.cpp
  DEPENDS mainstay_config mainstay_events mainstay_http mainstay_metrics mainstay_sys
  PRIVATE_DEPENDS mainstay_actors_node mainstay_actors_service_host mainstay_actors_services mainstay_integration_operations
                  mainstay_integration_api mainstay_daemon_adapters mainstay_integration mainstay_tls mainstay_alerts mainstay_oidc
                  mainstay_actor_engine)
if(MAINSTAY_SANITIZE)
  set_source_files_properties(threads.cpp PROPERTIES COMPILE_DEFINITIONS MAINSTAY_SANITIZED)
endif()

# The web console is an object file of its own, so a changed page costs only a relink.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(console ${CMAKE_SOURCE_DIR}/clients/console)
set(embed_console ${CMAKE_SOURCE_DIR}/config/cmake/embed_console.py)
set(console_files ${CMAKE_CURRENT_BINARY_DIR}/console_files.cpp)
file(GLOB_RECURSE console_sources CONFIGURE_DEPENDS ${console}/src/*)
file(GLOB console_manual CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/*.md ${CMAKE_SOURCE_DIR}/docs/integration/*.md
     ${CMAKE_SOURCE_DIR}/docs/zh-CN/*.md ${CMAKE_SOURCE_DIR}/docs/zh-CN/integration/*.md)
add_custom_command(OUTPUT ${console_files}
                   COMMAND Python3::Interpreter -B ${embed_console} ${console}/build.sh ${console_files}
                   DEPENDS ${embed_console} ${console}/build.sh ${console}/build.json ${console}/tsconfig.json ${console_sources}
                           ${console_manual}
                   COMMENT "Building the web console" VERBATIM)
set_source_files_properties(${console_files} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_executable(mainstayd main.cpp ${console_files})
target_compile_definitions(mainstayd PRIVATE MAINSTAY_VERSION="${PROJECT_VERSION}")
# Programs that are daemons, and need its allocator; the sanitizers bring one of their own.
add_library(mainstay_daemon_program INTERFACE)
target_link_libraries(mainstay_daemon_program INTERFACE mainstay_options mainstay_daemon)
if(NOT MAINSTAY_SANITIZE)
  pkg_check_modules(JEMALLOC REQUIRED IMPORTED_TARGET GLOBAL jemalloc)
  target_link_libraries(mainstay_daemon_program INTERFACE PkgConfig::JEMALLOC)
endif()
target_link_libraries(mainstayd PRIVATE mainstay_daemon_program)
mainstay_use_pch(mainstayd runtime speed)
mainstay_link_first(mainstayd ${MAINSTAY_REQUEST_LAYERS})
# Packages put libraries of its own into lib/ beside it (release/debian/rules). Unlike DT_RUNPATH, DT_RPATH counts for what these need, too.
set_target_properties(mainstayd PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin"
                                           INSTALL_RPATH "$ORIGIN/lib" BUILD_WITH_INSTALL_RPATH ON)
target_link_options(mainstayd PRIVATE LINKER:--disable-new-dtags)
install(TARGETS mainstayd RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
