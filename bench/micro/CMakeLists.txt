# One program for all layers. `--benchmark_filter=log` selects some of its benchmarks.
set(sources core_bench.cpp hub_bench.cpp record_bench.cpp store_bench.cpp wire_bench.cpp)
set(libraries mainstay_api mainstay_consensus mainstay_integration mainstay_store mainstay_wire benchmark::benchmark
              benchmark::benchmark_main)
add_executable(mainstay-micro ${sources})
target_link_libraries(mainstay-micro PRIVATE mainstay_options ${libraries})

# This test runs each benchmark briefly, to show that it still works. Its unoptimized program takes little time to build.
if(MAINSTAY_TESTS)
  add_executable(bench_micro ${sources})
  target_link_libraries(bench_micro PRIVATE mainstay_options ${libraries})
  mainstay_use_pch(bench_micro runtime)
  mainstay_add_test(bench_micro COMMAND $<TARGET_FILE:bench_micro> --benchmark_min_time=0.001 LABELS bench)
endif()
