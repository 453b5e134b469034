# One program for all layers; `--benchmark_filter=log` picks some. A tiny run of it is a test, so that it always works.
add_executable(mainstay-micro core_bench.cpp hub_bench.cpp record_bench.cpp store_bench.cpp wire_bench.cpp)
target_link_libraries(mainstay-micro PRIVATE mainstay_options mainstay_api mainstay_consensus mainstay_integration
                                             mainstay_store mainstay_wire benchmark::benchmark benchmark::benchmark_main)
if(MAINSTAY_TESTS)
  mainstay_add_test(bench_micro COMMAND $<TARGET_FILE:mainstay-micro> --benchmark_min_time=0.001 LABELS bench)
endif()
