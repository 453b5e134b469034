// Prefetches files into the page cache.
#pragma once

#include <cstdint>
#include <functional>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Prefetches a whole file sequentially, at the disk's full speed. This helps a caller that will
// access the pages in random order, which would need one disk request per page. The function does
// nothing if the file exceeds the available memory, because its pages would evict each other. It
// stops early if `go_on` returns false. Errors are ignored, because they recur when the file is
// read.
void read_ahead(const Path& path, const std::function<bool()>& go_on);

// Starts reading a part of a file, and does not wait for it.
void read_ahead(const File& file, std::uint64_t offset, std::uint64_t bytes);

}  // namespace mainstay::sys
