// What a drill may take from a machine on which others work.
#pragma once

#include <cstdint>
#include <filesystem>

#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::tool {

// Of the disk, to others.
inline constexpr std::uint64_t left_disk_bytes = 2048 * limits::mib;

struct Room {
  std::uint64_t disk_bytes = 0, memory_bytes = 0;
};

// Of so many nodes with rows of this size.
Room room_for(std::uint32_t nodes, std::uint64_t row_bytes);

// That there is so much, and enough besides for a node that serves here. Errors: storage_full,
// busy.
Result<void> check_room(const std::filesystem::path& directory, const Room& wanted);

}  // namespace mainstay::tool
