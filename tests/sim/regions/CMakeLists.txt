# The region simulator has no planted bug of its own, so the programs with and without them share its objects.
add_library(mainstay_region_sim OBJECT
  clients.cpp counterpart.cpp history.cpp hub_host.cpp link_host.cpp run.cpp site.cpp tables.cpp)
set(layers mainstay_integration mainstay_placement mainstay_record mainstay_region mainstay_replica)
target_link_libraries(mainstay_region_sim PRIVATE mainstay_options PUBLIC ${layers})
mainstay_use_pch(mainstay_region_sim runtime size)

add_executable(mainstay-region-sim main.cpp)
target_link_libraries(mainstay-region-sim PRIVATE mainstay_options mainstay_region_sim CLI11::CLI11)
mainstay_use_pch(mainstay-region-sim runtime size)
mainstay_stage_programs(mainstay-region-sim)

mainstay_test(region_sim_test
  OPTIMIZED
  SOURCES region_sim_test.cpp
  DEPENDS mainstay_region_sim)
mainstay_prefer_optimized_templates(region_sim_test)

# The mutation gate (`./check --mutants`). It shares the hub's layers with the hub's gate.
mainstay_mutation_gate(mainstay-region-mutants
  LAYERS record region
  MUTANTS tests/sim/regions/mutants.def
  SOURCES region_sim_test.cpp
  DEPENDS mainstay-hub-mutants-layers mainstay_region_sim)

# Replays a seed with a planted bug: --mutant NAME --replay SEED.
add_executable(mainstay-region-sim-mutants EXCLUDE_FROM_ALL main.cpp)
target_link_libraries(mainstay-region-sim-mutants PRIVATE mainstay_options mainstay-region-mutants-layers mainstay-hub-mutants-layers
                                                          mainstay_region_sim CLI11::CLI11)

# The layers with the planted bugs are linked whole and first, so that the linker takes nothing from their ordinary builds. The standard
# library follows at once, because GoogleTest needs members of std::string that the ordinary builds also define.
foreach(program mainstay-region-mutants mainstay-region-sim-mutants)
  target_link_options(${program} PRIVATE -Wl,--whole-archive $<TARGET_FILE:mainstay-region-mutants-layers>
                                         $<TARGET_FILE:mainstay-hub-mutants-layers> -Wl,--no-whole-archive -lstdc++)
endforeach()
