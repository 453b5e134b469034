// Owners and permissions of new files in a directory that several users share.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Gives a new file or folder the group and the group permissions of its parent, whatever the umask
// is. What root creates also gets the parent's owner. Some file systems refuse such changes, which
// is not an error.
void inherit_access(const Path& path);

// Like std::filesystem::create_directory(), followed by inherit_access() if the directory is new.
bool create_inheriting_directory(const Path& path, std::error_code& error);

// Whether `path` leads to `directory` or below it, without another file system in between. False if
// either is missing.
bool is_stored_inside(const std::filesystem::path& path, const std::filesystem::path& directory);

}  // namespace mainstay::sys
