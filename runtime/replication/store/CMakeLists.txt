mainstay_library(store
  SOURCES change_tracker.cpp checkpoint.cpp commit_note.cpp live_rows.cpp
          data_directory.cpp fatal.cpp identity.cpp journal.cpp lmdb.cpp log_cache.cpp log_format.cpp
          log_journal.cpp log_open.cpp log_read.cpp log_store.cpp log_write.cpp lost_writes.cpp node_store.cpp recompute.cpp record_read.cpp
          record_snapshots.cpp record_store.cpp record_tables.cpp record_version.cpp rehearsal.cpp row_export.cpp row_import.cpp
          row_stream.cpp
          scrub.cpp sealed_file.cpp sealed_meta.cpp snapshot_files.cpp stopped_log.cpp table_writer.cpp
          copy_pace.cpp row_appender.cpp earlier_rows.cpp frozen_rows.cpp flusher.cpp memory_table.cpp table_flush.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_consensus mainstay_record
  PRIVATE_DEPENDS mainstay_wire PkgConfig::LMDB Boost::json)
