// Checks that a drill leaves enough disk space and memory for the other programs on the machine.
#pragma once

#include <cstdint>
#include <filesystem>

#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::tool {

// The disk space that a drill must leave free.
inline constexpr std::uint64_t left_disk_bytes = 2048 * limits::mib;

struct Room {
  std::uint64_t disk_bytes = 0, memory_bytes = 0;
};

// Estimates the disk space and memory for `nodes` nodes that each store `row_bytes` of rows.
Room room_for(std::uint32_t nodes, std::uint64_t row_bytes);

// Checks that `wanted` is available, plus a reserve for a production node on this machine. Fails
// with `storage_full` for lack of disk space, and with `busy` for lack of memory.
Result<void> check_room(const std::filesystem::path& directory, const Room& wanted);

}  // namespace mainstay::tool
