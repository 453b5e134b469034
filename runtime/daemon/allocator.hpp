// Configures the jemalloc allocator for the daemon.
#pragma once

namespace mainstay::daemon {

// Starts jemalloc's background threads, which return freed memory to the system. Without them, an
// arena returns memory only while it is in use. A thread that becomes idle, for example after a
// backup, would then keep its freed memory. Does nothing if the program uses another allocator.
void return_freed_memory_in_background();

}  // namespace mainstay::daemon
