// Decides when a node counts as short of disk space. It does no I/O. This header is private to
// runtime/replication/store.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/replication/store/usage.hpp"

namespace mainstay::store {

class Watermark {
 public:
  // Space becomes low below `min` free bytes, and stays low until `resume` bytes are free.
  // REQUIRES: min <= resume.
  Watermark(std::uint64_t min, std::uint64_t resume) : min_{min}, resume_{resume} {}

  // Returns the part of a reserve that must be free on the disk itself, rather than in free LMDB
  // pages.
  static constexpr std::uint64_t disk_floor(std::uint64_t reserve) { return reserve / 4; }

  // Returns the effective free space in bytes. LMDB's files never shrink, so the free pages inside
  // them count as free space too. The log and the records are separate files, and neither can use
  // the free pages of the other.
  std::uint64_t left(std::uint64_t disk_free, const StoreUsage& log,
                     const StoreUsage& records) const {
    const std::uint64_t pages = reusable(records);
    // This is the space that is available regardless of which file grows.
    const std::uint64_t for_both = disk_free + std::min(reusable(log), pages);
    // If the log is nearly out of space, the record store's additional free pages do not count,
    // because the log cannot use them.
    if (disk_free + reusable(log) < min_ / 2) return for_both;
    // Otherwise, the free pages of the records count, but only in part, because checkpoints hold
    // some of them while clients write. Half of them are deducted, but at most `min_` bytes.
    return std::max(for_both, disk_free + pages - std::min(pages / 2, min_));
  }

  // Updates the state, and returns true if the node is short of space. Part of the free space must
  // be on the disk itself, because a large value needs consecutive free pages.
  bool update(std::uint64_t disk_free, const StoreUsage& log, const StoreUsage& records) {
    const std::uint64_t bound = low_ ? resume_ : min_;
    // The share of each memory map that may be used. It is lower while space is low (hysteresis).
    const std::uint64_t percent = low_ ? 70 : 80;
    low_ = left(disk_free, log, records) < bound || disk_free < disk_floor(bound) ||
           filled(log, percent) || filled(records, percent);
    return low_;
  }

 private:
  static std::uint64_t reusable(const StoreUsage& usage) {
    return usage.file_bytes > usage.used_bytes ? usage.file_bytes - usage.used_bytes : 0;
  }
  // Returns true if the used pages exceed `percent` percent of the memory map.
  static bool filled(const StoreUsage& usage, std::uint64_t percent) {
    return usage.map_bytes != 0 && usage.used_bytes / percent > usage.map_bytes / 100;
  }

  std::uint64_t min_;
  std::uint64_t resume_;
  bool low_ = false;
};

}  // namespace mainstay::store
