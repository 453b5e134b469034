mainstay_library(requests
  SOURCES command_bytes.cpp pending_operations.cpp read_batcher.cpp revision_waiters.cpp write_pace.cpp write_queues.cpp
  DEPENDS mainstay_base mainstay_record)
