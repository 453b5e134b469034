// The internal state of the simulated disks, and their registry. sim_disk.cpp and disk_calls.cpp
// share it. Code that only uses a SimDisk does not need it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <sys/types.h>

#include "tests/harness/sim_disk.hpp"

namespace mainstay::harness {

inline constexpr std::uint64_t disk_block_bytes = 4096;
inline constexpr std::uint64_t disk_sector_bytes = 512;

// The unsynced changes of one file.
struct DiskFile {
  int fd = -1;  // A separate descriptor, so that a renamed or unlinked file can still be restored.
  std::string initial_path;
  off_t durable_size = 0;
  bool size_changed = false;
  // Maps each unsynced block to its content at the last sync. If the content is shorter than a
  // block, the rest of the block did not exist then.
  std::map<std::uint64_t, std::string> before;
  // The blocks in `before` whose sync has failed. The page cache treats them as written, so no
  // later sync writes them unless they are modified again.
  std::set<std::uint64_t> dropped;
};

// A change to a directory that has not been synced yet.
struct DirectoryChange {
  enum class Kind { rename, unlink, rmdir, mkdir };
  Kind kind = Kind::rename;
  std::string from;  // The affected path. For a rename, this is the old path.
  std::string to;    // The new path of a rename.
  // A hard link to the unlinked or replaced file. It is empty if there was none.
  std::string parked;
};

using FileKey = std::pair<dev_t, ino_t>;

struct SimDisk::State {
  std::string root;  // The disk's directory, with a trailing slash.
  std::string
      // A directory next to `root`. It keeps removed and replaced files until their removal is
      // durable.
      parked;
  std::uint64_t parked_count = 0;
  bool detached = false;
  bool cut_armed = false, cut = false;
  // The number of operations that still succeed before the armed cut.
  std::uint64_t cut_in = 0;
  bool failure_armed = false, failing = false;
  std::uint64_t failure_in = 0;
  // A path suffix. All operations fail, starting with the next sync of a matching file.
  std::string failure_from;
  std::string failing_syncs;  // A path suffix. Only the syncs of matching files fail.
  // The errno value of the injected failure.
  int failure = 0;
  std::uint64_t writes = 0, syncs = 0;
  std::map<FileKey, std::unique_ptr<DiskFile>> files;
  std::vector<DirectoryChange> changes;

  void forget_files();
};

// Whether this program has ever created a SimDisk. It is read without a lock, possibly before the
// program is initialized.
extern bool any_disk;

// All simulated disks of this program. Every intercepted call that may concern one of them locks
// `mutex`.
struct DiskRegistry {
  std::recursive_mutex mutex;
  std::vector<SimDisk::State*> disks;

  SimDisk::State* of_path(const std::string& path) const;
};
DiskRegistry& disk_registry();

// While an instance exists, this thread's file calls bypass the simulated disk and go directly to
// the kernel. The simulator uses it for its own work on the files.
class PastTheDisk {
 public:
  PastTheDisk() { ++depth; }
  ~PastTheDisk() { --depth; }
  PastTheDisk(const PastTheDisk&) = delete;
  PastTheDisk& operator=(const PastTheDisk&) = delete;
  static bool active() { return depth > 0; }

 private:
  static thread_local int depth;
};

// The real system calls, which bypass the intercepted functions.
namespace real_call {
ssize_t pwrite(int fd, const void* data, std::size_t bytes, off_t offset);
ssize_t pread(int fd, void* data, std::size_t bytes, off_t offset);
int ftruncate(int fd, off_t size);
int rename(const char* from, const char* to);
int unlink(const char* path);
int rmdir(const char* path);
int mkdir(const char* path, mode_t mode);
int link(const char* from, const char* to);
}  // namespace real_call

}  // namespace mainstay::harness
