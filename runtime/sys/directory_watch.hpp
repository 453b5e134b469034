// Uses inotify to report files that arrive in a directory. The events are only hints to list the
// directory. Network file systems report only this machine's own changes, and a full event queue
// drops events.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Only one thread may use this class. It holds a file descriptor from the first watch() onwards.
class DirectoryWatch {
 public:
  using Wanted = std::function<bool(std::string_view name)>;

  DirectoryWatch() = default;
  DirectoryWatch(const DirectoryWatch&) = delete;
  DirectoryWatch& operator=(const DirectoryWatch&) = delete;
  ~DirectoryWatch();

  // Starts watching the directory to which the path currently refers, and discards earlier events.
  // Call it before each listing of the directory. Fails with `not_found`, or with `io_error`, for
  // example if there are too many watches.
  Result<void> watch(const Path& directory);

  // Waits up to `longest` until a file with a wanted name is renamed into the directory or closed
  // after writing. Returns true if that happened, or if the event queue overflowed.
  bool wait(const Wanted& wanted, Millis longest) const;

  // Returns true if a process on this machine has opened and changed the file since the first
  // watch(), and had not closed it at the last watch() or wait().
  bool is_being_written(const std::string& name) const;

 private:
  struct OpenFile {
    int descriptors = 0;
    bool is_changed = false;
  };

  // Updates `open_` with one inotify event for the file `name`.
  void follow_writers(std::uint32_t events, const std::string& name) const;
  // Reads all pending events. Returns true if a wanted file has arrived or the queue has
  // overflowed.
  bool take(const Wanted& wanted) const;

  // The inotify instance, and its watch of the directory.
  int descriptor_ = -1;
  int watched_ = -1;
  // The files that were opened and are not closed yet, by name.
  mutable std::map<std::string, OpenFile> open_;
};

}  // namespace mainstay::sys
