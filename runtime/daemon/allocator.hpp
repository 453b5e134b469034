// What a daemon asks of jemalloc.
#pragma once

namespace mainstay::daemon {

// Starts the threads that give freed memory back to the system. Without them an arena does that
// only while it is in use, so a thread that falls idle, as after a backup, keeps what it has freed.
// Does nothing in a program with another allocator.
void return_freed_memory_in_background();

}  // namespace mainstay::daemon
