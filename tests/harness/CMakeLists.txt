# What the simulator, the transcripts and other tests share. Sources are listed once: the mutation gate compiles them a second time.
set(MAINSTAY_HARNESS_SOURCES
    audit.cpp
    corruption.cpp
    describe.cpp
    disk_calls.cpp
    feed_reader.cpp
    fork.cpp
    invariants.cpp
    model.cpp
    model_declarations.cpp
    model_expiry.cpp
    nemesis.cpp
    nemesis_disks.cpp
    nemesis_leadership.cpp
    nemesis_members.cpp
    nemesis_network.cpp
    nemesis_rollback.cpp
    nemesis_versions.cpp
    plan.cpp
    replay_recording.cpp
    requests.cpp
    sim_disk.cpp
    sim_network.cpp
    sim_node.cpp
    sim_node_clients.cpp
    sim_node_pull.cpp
    sim_node_records.cpp
    simulation.cpp
    workload.cpp
    zones.cpp
    lone_writer.cpp)
list(TRANSFORM MAINSTAY_HARNESS_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
set(MAINSTAY_HARNESS_SOURCES ${MAINSTAY_HARNESS_SOURCES} PARENT_SCOPE)

add_library(mainstay_harness STATIC EXCLUDE_FROM_ALL ${MAINSTAY_HARNESS_SOURCES})
target_link_libraries(mainstay_harness PRIVATE mainstay_options)
mainstay_use_pch(mainstay_harness runtime size)
target_link_libraries(mainstay_harness PUBLIC mainstay_base mainstay_consensus mainstay_linearizability mainstay_record mainstay_replica
                                              mainstay_requests mainstay_store mainstay_wire)

mainstay_mutants_library(mainstay_harness_mutants
  LAYERS base sys consensus linearizability record wire store replica requests
  SOURCES ${MAINSTAY_HARNESS_SOURCES})

# The main of a mutation gate, compiled for each with its list.
add_library(mainstay_mutation_gate INTERFACE)
target_sources(mainstay_mutation_gate INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/mutation_gate.cpp)

mainstay_test(harness_test
  OWN_PROGRAM
  SOURCES sim_disk_test.cpp
  DEPENDS mainstay_harness PkgConfig::LMDB)

# Adapters from the command line, for tests against real counterparts.
add_executable(adapter_driver adapter_driver.cpp)
target_link_libraries(adapter_driver PRIVATE mainstay_options mainstay_integration mainstay_actors_adapters_mqtt
                                             mainstay_actors_adapters_odbc mainstay_actors_adapters_postgres
                                             mainstay_actors_adapters_tryton)
mainstay_use_pch(adapter_driver runtime)
mainstay_stage_programs(adapter_driver)
