// Types that describe the space used by an LMDB environment and the free space on its disk.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "runtime/base/result.hpp"

namespace mainstay::store {

// A function that returns the free bytes of the disk that holds a path.
using FreeBytes = std::function<Result<std::uint64_t>(const std::filesystem::path&)>;

// Space taken by one environment.
struct StoreUsage {
  std::uint64_t used_bytes = 0;  // The size of the pages that hold data.
  // The size of the data file. Its free pages are reused before it grows.
  std::uint64_t file_bytes = 0;
  std::uint64_t map_bytes = 0;  // The size of the memory map, which limits `used_bytes`.
};

}  // namespace mainstay::store
