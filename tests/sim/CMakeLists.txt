add_executable(mainstay-sim main.cpp clock_simulation.cpp runner.cpp)
target_link_libraries(mainstay-sim PRIVATE mainstay_options mainstay_harness CLI11::CLI11)
mainstay_use_pch(mainstay-sim runtime size)
mainstay_stage_programs(mainstay-sim)

# The mutation gate (`./check --mutants`): everything once more, with the planted bugs in it. Built only when asked for.
add_executable(mainstay-sim-mutants EXCLUDE_FROM_ALL main.cpp mutation_gate.cpp clock_simulation.cpp runner.cpp)
target_link_libraries(mainstay-sim-mutants PRIVATE mainstay_options mainstay_harness_mutants CLI11::CLI11)

mainstay_test(sim_test
  OPTIMIZED
  SOURCES sim_test.cpp clock_simulation.cpp runner.cpp
  DEPENDS mainstay_harness)
set_tests_properties(sim_test PROPERTIES PROCESSORS 2)

add_executable(mainstay-corruption corruption_main.cpp corruption_matrix.cpp)
target_compile_definitions(mainstay-corruption PRIVATE MAINSTAY_VERSION="${PROJECT_VERSION}")
target_link_libraries(mainstay-corruption PRIVATE mainstay_options mainstay_harness CLI11::CLI11)
mainstay_use_pch(mainstay-corruption runtime size)

# One in seven of its cases, fewer in instrumented builds.
math(EXPR one_in "7 * ${MAINSTAY_TEST_SLOWNESS}")
mainstay_add_test(corruption_test LABELS slow
                  COMMAND $<TARGET_FILE:mainstay-corruption> --one-in ${one_in} --report ${CMAKE_CURRENT_BINARY_DIR}/corruption.md)

add_subdirectory(regions)
