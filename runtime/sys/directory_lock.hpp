// Whoever works on a node's data directory holds this lock.
#pragma once

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Errors: those of LockFile::acquire().
inline Result<LockFile> lock_directory(const Path& directory) {
  return LockFile::acquire(directory / "lock");
}

}  // namespace mainstay::sys
