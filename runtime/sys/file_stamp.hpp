// Uses a file's metadata to detect changes and to check whether this process could change it. Both
// functions follow symbolic links.
#pragma once

#include <string>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Returns a string that changes whenever the file changes. Returns "" unless the path names a
// regular file.
std::string file_stamp(const Path& path);

// Returns true if the file or directory belongs to another user and this process cannot write to
// it.
bool is_protected(const Path& path);

}  // namespace mainstay::sys
