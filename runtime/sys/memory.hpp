// Reports the machine's available memory and this process's memory use.
#pragma once

#include <cstdint>

namespace mainstay::sys {

// Returns how many bytes programs could still allocate without swapping, capped by the cgroup's
// limit. Returns 0 if the value is unknown.
std::uint64_t available_memory();

// Returns this process's resident memory in bytes, or 0 if it is unknown. File-backed pages do not
// count, because the kernel can reclaim them.
std::uint64_t process_memory();

std::uint64_t memory_page_bytes();

}  // namespace mainstay::sys
