// Whoever works on a node's data directory holds this lock.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

inline constexpr const char* lock_name = "lock";

// Errors: those of LockFile::acquire().
inline Result<LockFile> lock_directory(const Path& directory) {
  return LockFile::acquire(directory / lock_name);
}

}  // namespace mainstay::sys
