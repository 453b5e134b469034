// When a node counts as short of disk space. Pure. Private to runtime/store.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/store/usage.hpp"

namespace mainstay::store {

class Watermark {
 public:
  // Low below `min`, high again above `resume`. REQUIRES: min <= resume.
  Watermark(std::uint64_t min, std::uint64_t resume) : min_{min}, resume_{resume} {}

  // The part of a reserve that free pages cannot stand in for.
  static constexpr std::uint64_t disk_floor(std::uint64_t reserve) { return reserve / 4; }

  // The files never shrink, so their free pages count as free space. Some free pages of the records
  // are held by checkpoints while clients write, and the log cannot use any of them.
  std::uint64_t left(std::uint64_t disk_free, const StoreUsage& log,
                     const StoreUsage& records) const {
    const std::uint64_t pages = reusable(records);
    const std::uint64_t for_both = disk_free + std::min(reusable(log), pages);
    if (disk_free + reusable(log) < min_ / 2) return for_both;
    return std::max(for_both, disk_free + pages - std::min(pages / 2, min_));
  }

  // Returns whether the node is short of space from now on. Some space must be the disk's own,
  // because a large value needs free pages in a row.
  bool update(std::uint64_t disk_free, const StoreUsage& log, const StoreUsage& records) {
    const std::uint64_t bound = low_ ? resume_ : min_;
    const std::uint64_t percent = low_ ? 70 : 80;  // of the address space
    low_ = left(disk_free, log, records) < bound || disk_free < disk_floor(bound) ||
           filled(log, percent) || filled(records, percent);
    return low_;
  }

 private:
  static std::uint64_t reusable(const StoreUsage& usage) {
    return usage.file_bytes > usage.used_bytes ? usage.file_bytes - usage.used_bytes : 0;
  }
  static bool filled(const StoreUsage& usage, std::uint64_t percent) {
    return usage.map_bytes != 0 && usage.used_bytes / percent > usage.map_bytes / 100;
  }

  std::uint64_t min_;
  std::uint64_t resume_;
  bool low_ = false;
};

}  // namespace mainstay::store
