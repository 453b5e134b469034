// Owners and permissions of the files in a directory that several users share.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Gives a new file or directory the group and the group permissions of its parent, regardless of
// the umask. If the process runs as root, the parent's owner is applied too. Some file systems
// reject these changes, which is not an error.
void inherit_access(const Path& path);

// Like std::filesystem::create_directory(), followed by inherit_access() if the directory is new.
bool create_inheriting_directory(const Path& path, std::error_code& error);

// Returns true if `path` resolves to `directory` or to a location below it on the same file system.
// Returns false if either is missing.
bool is_stored_inside(const std::filesystem::path& path, const std::filesystem::path& directory);

// Checks that this process can list the directory and, if `writes` is set, create files in it. The
// check changes nothing. Errors: unavailable.
Result<void> check_directory(const Path& directory, bool writes);

}  // namespace mainstay::sys
