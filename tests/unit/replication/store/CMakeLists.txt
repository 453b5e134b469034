mainstay_test(store_test
  OWN_PROGRAM
  SOURCES change_tracker_test.cpp live_rows_test.cpp
          fatal_test.cpp history_order_test.cpp identity_test.cpp lmdb_test.cpp log_store_model_test.cpp log_store_test.cpp
          commit_note_test.cpp lost_writes_test.cpp node_store_test.cpp rehearsal_test.cpp
          recompute_test.cpp record_store_test.cpp record_tables_test.cpp record_version_test.cpp row_export_test.cpp row_import_test.cpp
          row_appender_test.cpp row_stream_test.cpp
          scrub_test.cpp sealed_file_test.cpp snapshot_copy_test.cpp snapshot_test.cpp stopped_log_test.cpp store_fixture.cpp
          copy_pace_test.cpp watermark_test.cpp frozen_rows_test.cpp version_four_test.cpp small_log_test.cpp
          flusher_test.cpp record_model_test.cpp
  DEPENDS mainstay_store mainstay_wire mainstay_rapidcheck PkgConfig::LMDB)
# The same cases in every run; other ones with another seed.
set_property(TEST store_test APPEND PROPERTY ENVIRONMENT "RC_PARAMS=seed=20261122")

# On the simulated disk, which routes this program's file calls: a program of its own.
mainstay_test(store_durability_test
  OWN_PROGRAM
  SOURCES checkpoint_test.cpp journal_test.cpp power_cut_test.cpp store_fixture.cpp
  DEPENDS mainstay_store mainstay_harness PkgConfig::LMDB)
