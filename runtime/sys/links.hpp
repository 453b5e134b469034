// Keeps root from following a symbolic link that another user can create or replace. Such a link
// could lead root to read, overwrite or delete any file. The functions of file.hpp and new_file.hpp
// make this check themselves, so call it only before other ways of opening a path.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Fails with `forbidden` if this process runs as root, and resolving `path` would follow a link
// that belongs to another user or lies in a directory of another user. A missing path is no error.
Result<void> check_links(const Path& path);
// Like check_links(), but also checks everything below `path`.
Result<void> check_links_below(const Path& path);

}  // namespace mainstay::sys
