# The hand-driven cluster is shared with tests/paper.
add_library(consensus_fixture STATIC cluster_fixture.cpp)
target_include_directories(consensus_fixture PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(consensus_fixture PRIVATE mainstay_options PUBLIC mainstay_consensus)
mainstay_use_pch(consensus_fixture runtime_test)

mainstay_test(consensus_test
  SOURCES core_test.cpp election_test.cpp formation_test.cpp input_ring_test.cpp invariants_test.cpp
          membership_history_test.cpp membership_test.cpp persist_queue_test.cpp preference_test.cpp progress_test.cpp
          quorum_test.cpp random_runs_test.cpp read_rounds_test.cpp reads_test.cpp
          replication_test.cpp rollback_test.cpp arbitrary_messages_test.cpp
          restored_formation_test.cpp snapshot_test.cpp transfer_test.cpp unstable_log_test.cpp
  DEPENDS consensus_fixture mainstay_rapidcheck)
