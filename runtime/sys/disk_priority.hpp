// Functions that keep background work from competing with other work for the disk, the CPU and
// memory.
#pragma once

namespace mainstay::sys {

// Gives the calling thread the idle I/O priority, so that its reads and writes wait for all other
// requests. This has an effect only with an I/O scheduler that supports priorities (mq-deadline,
// bfq).
void let_others_to_the_disk_first();

// Lowers the calling thread's CPU priority, so that it gets only a small share of a busy processor.
void let_others_to_the_processor_first();

// Makes later writes to this file go directly to the disk, if the file system supports that. Their
// memory addresses, sizes and offsets must be multiples of the page size.
void bypass_page_cache(int descriptor);

// Makes the next read of this file come from its disk or server, if the file has been synced.
void drop_from_page_cache(int descriptor);

// Lowers the CPU and I/O priority of this process and of the processes that it starts. Also makes
// them the first to be killed when the system runs out of memory.
void let_others_go_first();

}  // namespace mainstay::sys
