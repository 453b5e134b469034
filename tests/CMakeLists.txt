# The GoogleTest programs that several tests share. Their sources are compiled in common units, so the names of test suites must be unique
# in a program, and so must the names in one namespace. The program's arguments select the source files whose cases it runs.
add_library(mainstay_test_main STATIC harness/test_main.cpp)
target_link_libraries(mainstay_test_main PRIVATE mainstay_options mainstay_base GTest::gmock) # The precompiled header needs the base.
mainstay_use_pch(mainstay_test_main runtime_test)

mainstay_test_program(base_tests FOLDERS unit/base unit/sys unit/integration/text unit/integration/workbook)
mainstay_test_program(network_tests FOLDERS unit/operations/alerts unit/api/oidc unit/net)
mainstay_test_program(consensus_tests FOLDERS paper unit/replication/consensus unit/lab/linearizability unit/replication/replica
                      unit/replication/requests)
mainstay_test_program(record_tests FOLDERS unit/cluster/placement unit/record unit/operations/region unit/replication/wire)
mainstay_test_program(recovery_tests FOLDERS unit/operations/backup unit/lab/torture unit/operations/upgrade)
mainstay_test_program(hub_tests FOLDERS unit/integration)
target_compile_options(hub_tests PRIVATE -Wno-missing-field-initializers) # Queries name only some fields.
mainstay_test_program(api_tests FOLDERS unit/actor unit/api unit/integration/api unit/cluster unit/daemon unit/operations/doctor
                      unit/operations/events system/actors)
mainstay_test_program(tool_tests FOLDERS unit/tool)
mainstay_test_program(adapter_tests FOLDERS actor/adapters unit/tryton)
mainstay_test_program(actor_tests ACTORS FOLDERS actor)
mainstay_test_program(fuzz_tests FOLDERS fuzz)

# harness: what several kinds of test share. The other folders hold one kind of test each; docs/testing.md says which is which.
foreach(kind harness unit actor interaction paper sim compat fuzz tidy system)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${kind}/CMakeLists.txt)
    add_subdirectory(${kind})
  endif()
endforeach()
