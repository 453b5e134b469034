// Uses inotify to learn which files are read in some directories. The kernel does not tell which
// process has read a file. Only one thread may use an object.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

class ReadWatch {
 public:
  // Starts watching the directories, without their subdirectories.
  explicit ReadWatch(const std::vector<Path>& directories);
  ~ReadWatch();
  ReadWatch(const ReadWatch&) = delete;
  ReadWatch& operator=(const ReadWatch&) = delete;

  // Returns the files that were opened since the last call, except those that were opened for
  // writing, replaced or removed. A writer is certain to count only once it has closed its file.
  // Fails with `io_error` if the kernel has refused a watch.
  Result<std::set<Path>> take_read_files();

 private:
  int descriptor_ = -1;
  std::map<int, Path> directories_;  // The key is the number of the watch.
  Result<void> started_;
};

}  // namespace mainstay::sys
