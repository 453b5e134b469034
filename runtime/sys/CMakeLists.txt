mainstay_library(sys
  SOURCES clock.cpp crash_dump.cpp directory_watch.cpp disk_priority.cpp file.cpp map_fault.cpp memory.cpp new_file.cpp crash_blame.cpp
          crash_notes.cpp memory_file.cpp program.cpp random.cpp read_ahead.cpp ipv6.cpp service_manager.cpp service_unit.cpp access.cpp
          page_loader.cpp thread_times.cpp child_process.cpp file_stamp.cpp spawn.cpp line_socket.cpp read_watch.cpp reachable.cpp
          links.cpp free_ports.cpp process.cpp
  DEPENDS mainstay_base)
if(MAINSTAY_SANITIZE)
  set_source_files_properties(spawn.cpp PROPERTIES COMPILE_DEFINITIONS MAINSTAY_SANITIZED)
endif()
