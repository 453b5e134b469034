include(GNUInstallDirs)

mainstay_library(torture NO_INSTALL
  SOURCES courier.cpp crash_image.cpp crash_images.cpp evidence.cpp feeds.cpp files.cpp lab.cpp load.cpp mes.cpp namespaces.cpp nemesis.cpp
          network_faults.cpp pairing.cpp region_history.cpp region_load.cpp region_pair.cpp site_faults.cpp sites.cpp
          numbered.cpp open_image.cpp packet.cpp packet_switch.cpp plan.cpp registers.cpp report.cpp report_page.cpp
          replacement.cpp report_releases.cpp rollback.cpp sprint.cpp time_faults.cpp time_probe.cpp
          timeline.cpp torture.cpp writers.cpp overload.cpp
          accounts.cpp account_program.cpp recovery.cpp
  DEPENDS mainstay_base mainstay_client mainstay_config mainstay_linearizability mainstay_http mainstay_sys mainstay_tool_common
  PRIVATE_DEPENDS mainstay_actor mainstay_store fmt::fmt)

# The hook that is preloaded into nodes. It is not instrumented, because programs without a sanitizer inherit it too.
add_library(mainstay_torture_hook MODULE hook/hook.cpp)
target_include_directories(mainstay_torture_hook PRIVATE ${CMAKE_SOURCE_DIR})
# It defines what the C library's headers would make inline.
target_compile_options(mainstay_torture_hook PRIVATE -Wall -Wextra -O2 -fno-exceptions -fno-rtti -U_FORTIFY_SOURCE -fno-sanitize=all)
target_link_options(mainstay_torture_hook PRIVATE -fno-sanitize=all)
if(MAINSTAY_COVERAGE)
  target_compile_options(mainstay_torture_hook PRIVATE -fno-profile-instr-generate -fno-coverage-mapping)
  # Clang links its profiler despite -fno-profile-instr-generate, which leaves default.profraw in the working directory.
  target_link_options(mainstay_torture_hook PRIVATE -noprofilelib)
endif()
target_link_libraries(mainstay_torture_hook PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(mainstay_torture_hook PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/lib/mainstay" PREFIX "")
install(TARGETS mainstay_torture_hook LIBRARY DESTINATION ${CMAKE_INSTALL_LIBDIR}/mainstay OPTIONAL)
add_dependencies(mainstay_torture mainstay_torture_hook)
