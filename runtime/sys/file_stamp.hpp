// What a file's metadata tells about changes to it. Both functions follow links.
#pragma once

#include <string>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// A text that changes whenever the file does. It is "" unless the path names a regular file.
std::string file_stamp(const Path& path);

// Whether the file or directory belongs to another user, and this process cannot write to it.
bool is_protected(const Path& path);

}  // namespace mainstay::sys
