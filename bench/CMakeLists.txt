# load is the generator for whole clusters, which bench/compare runs against Mainstay and other systems. micro measures one layer at a time.
add_subdirectory(load)
add_subdirectory(actor_runs)
add_subdirectory(micro)
if(MAINSTAY_TESTS)
  mainstay_stage_programs(mainstay-load mainstay-bench-cell mainstay-micro)
endif()
