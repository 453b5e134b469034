// The size and checksum of a file as it is stored in a backup repository. A manifest has one such
// entry for each row file of its backup.
#pragma once

#include <cstdint>
#include <string_view>

#include "runtime/base/checksum.hpp"

namespace mainstay::backup {

struct FileEntry {
  std::uint64_t bytes = 0;
  Hash128 hash{};

  static FileEntry of(std::string_view file) { return {file.size(), xxh3_128(file)}; }

  bool operator==(const FileEntry&) const = default;
};

}  // namespace mainstay::backup
