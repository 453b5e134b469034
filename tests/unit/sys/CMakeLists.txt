mainstay_test(sys_test
  SOURCES
    clock_test.cpp
    crash_blame_test.cpp
    crash_dump_test.cpp
    crash_notes_test.cpp
    directory_watch_test.cpp
    disk_priority_test.cpp
    file_test.cpp
    map_fault_test.cpp
    memory_file_test.cpp
    memory_test.cpp
    page_loader_test.cpp
    process_test.cpp
    program_test.cpp
    random_test.cpp
    reachable_test.cpp
    read_ahead_test.cpp
    service_unit_test.cpp
    spawn_test.cpp
    thread_times_test.cpp
    child_process_test.cpp
  DEPENDS mainstay_sys)
mainstay_test(start_notification_test SOURCES start_notification_test.cpp DEPENDS mainstay_sys)
