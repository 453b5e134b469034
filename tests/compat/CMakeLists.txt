# samples: one value of every durable type and of every frame, with its bytes; the fuzzers start from them too.
add_library(mainstay_compat_samples STATIC EXCLUDE_FROM_ALL samples.cpp)
target_link_libraries(mainstay_compat_samples PRIVATE mainstay_options PUBLIC mainstay_wire)
mainstay_use_pch(mainstay_compat_samples runtime)

mainstay_test(compat_test
  NO_MAIN
  SOURCES compat_test.cpp frozen_test.cpp next_test.cpp stored_samples.cpp
  DEPENDS mainstay_compat_samples mainstay_store mainstay_upgrade PkgConfig::LMDB)
target_compile_definitions(compat_test PRIVATE MAINSTAY_RELEASE="${PROJECT_VERSION}"
                                               MAINSTAY_CORPUS="${CMAKE_CURRENT_SOURCE_DIR}/corpus")

mainstay_test(applied_test NO_MAIN SOURCES applied_test.cpp DEPENDS mainstay_record)
target_compile_definitions(applied_test PRIVATE MAINSTAY_RELEASE="${PROJECT_VERSION}"
                                                MAINSTAY_APPLIED="${CMAKE_CURRENT_SOURCE_DIR}/applied")

# What a release left behind, with the programs of today (README.md).
# Each stored archive is a test of its own, such as released_plant_test.0.6.0.
foreach(kind plant backup regions versions)
  file(GLOB archives CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/released released/*/${kind}.tar.xz)
  foreach(archive IN LISTS archives)
    cmake_path(GET archive PARENT_PATH release)
    mainstay_system_test(released_${kind}_test.${release} MODULE tests.compat.${kind}_test ARGS --release ${release} LABELS system)
    list(APPEND stored_${kind}_tests released_${kind}_test.${release})
  endforeach()
endforeach()
mainstay_system_test(released_floor_test MODULE tests.compat.floor_test LABELS system)
# The released clients have a fixed connect timeout, which their asyncio test exceeds when it shares the processors.
mainstay_system_test(released_programs_test MODULE tests.compat.released_programs_test EACH_CASE TIMED_CASES its_python_client
                     LABELS system)
mainstay_system_test(released_commands_test MODULE tests.compat.commands_test EACH_CASE LABELS system)
mainstay_system_test(released_clients_test MODULE tests.compat.clients_test LABELS clients TIMEOUT 1800)
mainstay_system_test(released_workers_test MODULE tests.compat.workers_test LABELS system)
mainstay_system_test(released_headers_test MODULE tests.compat.headers_test)
mainstay_system_test(released_transcript_test MODULE tests.compat.transcript_test)

# These need the programs of the previous release, which ./check --all builds.
mainstay_system_test(released_own_programs_test MODULE tests.compat.own_programs_test EACH_CASE LABELS released)
set_tests_properties(${stored_plant_tests} released_floor_test released_own_programs_test.the_release_runs_its_plant_again
                     PROPERTIES RESOURCE_LOCK stored_ports)
set_tests_properties(${stored_regions_tests} released_own_programs_test.a_released_region_continues_with_a_current_one
                     PROPERTIES RESOURCE_LOCK stored_region_ports)
