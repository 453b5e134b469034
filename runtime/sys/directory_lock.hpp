// The lock that every process must hold while it uses a node's data directory.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

inline constexpr const char* lock_name = "lock";

// Fails with the errors of LockFile::acquire().
inline Result<LockFile> lock_directory(const Path& directory) {
  return LockFile::acquire(directory / lock_name);
}

}  // namespace mainstay::sys
