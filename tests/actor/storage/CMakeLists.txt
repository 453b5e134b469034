mainstay_test(actor_storage_test
  SOURCES applier_test.cpp lone_write_test.cpp log_writer_test.cpp snapshots_test.cpp scrub_pace_test.cpp scrubber_test.cpp
  DEPENDS mainstay_actors_storage)
