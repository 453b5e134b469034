#include "runtime/tool/drill/drill_room.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include "runtime/sys/memory.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr std::uint64_t left_memory_bytes = 512 * limits::mib;
// The memory and log space that each node needs in addition to its records.
constexpr std::uint64_t node_memory_bytes = 256 * limits::mib;
constexpr std::uint64_t node_log_bytes = 64 * limits::mib;
// Rows take up to this multiple of their size on disk, because database pages are not full.
constexpr std::uint64_t disk_bytes_per_row_byte = 2;

bool is_in_memory(const std::filesystem::path& directory) {
  struct ::statfs status {};
  return ::statfs(directory.c_str(), &status) == 0 && status.f_type == TMPFS_MAGIC;
}

}  // namespace

Room room_for(std::uint32_t nodes, std::uint64_t row_bytes) {
  return {nodes * (disk_bytes_per_row_byte * row_bytes + node_log_bytes),
          nodes * node_memory_bytes};
}

Result<void> check_room(const std::filesystem::path& directory, const Room& wanted) {
  TRY_ASSIGN(const std::uint64_t disk, free_bytes_at(directory));
  if (disk < wanted.disk_bytes + left_disk_bytes)
    return fail(Errc::storage_full,
                fmt::format("not enough disk space: '{}' has {} free, but the drill needs up to {} "
                            "plus a reserve of {}. Choose another directory with --scratch",
                            directory.string(), size_text(disk), size_text(wanted.disk_bytes),
                            size_text(left_disk_bytes)));
  const std::uint64_t memory = sys::available_memory();
  // A directory on tmpfs uses memory for its files. A `memory` of 0 means that it is unknown.
  const std::uint64_t taken =
      wanted.memory_bytes + (is_in_memory(directory) ? wanted.disk_bytes : 0);
  if (memory == 0 || memory >= taken + left_memory_bytes) return {};
  return fail(
      Errc::busy,
      fmt::format(
          "not enough memory: {} is available, but the drill needs up to {} plus a reserve of {}",
          size_text(memory), size_text(taken), size_text(left_memory_bytes)));
}

}  // namespace mainstay::tool
