mainstay_test(replica_test
  SOURCES chunk_window_test.cpp driver_agreement_test.cpp driver_rollback_test.cpp driver_test.cpp
          driver_version_test.cpp entry_pace_test.cpp learner_pace_test.cpp
          log_keeper_test.cpp membership_change_test.cpp proposal_queue_test.cpp version_change_test.cpp
          apply_watch_test.cpp participation_test.cpp reach_test.cpp
          row_transfer_test.cpp ${CMAKE_SOURCE_DIR}/tests/unit/replication/store/store_fixture.cpp
          majority_clock_test.cpp ${CMAKE_SOURCE_DIR}/tests/sim/clock_simulation.cpp
          driver_space_test.cpp deferral_test.cpp driver_timer_test.cpp
  DEPENDS mainstay_replica)
