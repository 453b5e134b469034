#include "runtime/sys/read_watch.hpp"

#include <array>
#include <cerrno>
#include <cstring>

#include <sys/inotify.h>
#include <unistd.h>

namespace mainstay::sys {

ReadWatch::ReadWatch(const std::vector<Path>& directories) {
  if (directories.empty()) return;
  descriptor_ = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  constexpr std::uint32_t events = IN_OPEN | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVE | IN_DELETE;
  for (const Path& directory : directories) {
    const int watch =
        descriptor_ < 0 ? -1 : ::inotify_add_watch(descriptor_, directory.c_str(), events);
    if (watch >= 0)
      directories_[watch] = directory;
    else if (started_ && errno != ENOENT && errno != EACCES)
      started_ = Failure{system_error("watch", directory, errno)};
  }
}

ReadWatch::~ReadWatch() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Result<std::set<Path>> ReadWatch::take_read_files() {
  if (!started_) return Failure{started_.error()};
  std::set<Path> opened, written;
  std::array<char, 16'384> buffer;
  for (::ssize_t size; (size = ::read(descriptor_, buffer.data(), buffer.size())) > 0;) {
    ::inotify_event event;
    for (const char* at = buffer.data(); at < buffer.data() + size;
         at += sizeof event + event.len) {
      std::memcpy(&event, at, sizeof event);
      if (event.len == 0 || (event.mask & IN_ISDIR) != 0) continue;
      const Path file = directories_[event.wd] / (at + sizeof event);
      ((event.mask & IN_OPEN) != 0 ? opened : written).insert(file);
    }
  }
  for (const Path& file : written) opened.erase(file);
  return opened;
}

}  // namespace mainstay::sys
