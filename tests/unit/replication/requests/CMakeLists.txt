mainstay_test(requests_test
  SOURCES command_bytes_test.cpp pending_operations_test.cpp read_batcher_test.cpp revision_waiters_test.cpp
  DEPENDS mainstay_requests)
mainstay_test(write_queues_test SOURCES write_pace_test.cpp write_queues_test.cpp DEPENDS mainstay_requests)
