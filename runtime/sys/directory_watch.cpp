#include "runtime/sys/directory_watch.hpp"

#include <array>
#include <cerrno>
#include <cstring>

#include <poll.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "runtime/sys/clock.hpp"

namespace mainstay::sys {

DirectoryWatch::~DirectoryWatch() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

Result<void> DirectoryWatch::watch(const Path& directory) {
  if (descriptor_ < 0) descriptor_ = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  if (descriptor_ < 0) return Failure{system_error("watch", directory, errno)};
  // inotify returns the existing watch descriptor if the directory is already watched. If the path
  // now refers to another directory, the descriptor differs, and the old watch is removed.
  const int watched = ::inotify_add_watch(
      descriptor_, directory.c_str(),
      IN_OPEN | IN_MODIFY | IN_CLOSE | IN_MOVE | IN_DELETE | IN_EXCL_UNLINK | IN_ONLYDIR);
  const int error = errno;
  if (watched != watched_ && watched_ >= 0) ::inotify_rm_watch(descriptor_, watched_);
  watched_ = watched;
  if (watched < 0) return Failure{system_error("watch", directory, error)};
  take([](std::string_view) { return false; });
  return {};
}

bool DirectoryWatch::wait(const Wanted& wanted, Millis longest) const {
  const MonotonicTime deadline = monotonic_now() + longest;
  for (;;) {
    if (take(wanted)) return true;
    const auto left = std::chrono::ceil<Millis>(deadline - monotonic_now());
    if (left <= Millis{0}) return false;
    pollfd ready{descriptor_, POLLIN, 0};
    ::poll(&ready, 1, static_cast<int>(left.count()));
  }
}

bool DirectoryWatch::is_being_written(const std::string& name) const {
  const auto file = open_.find(name);
  return file != open_.end() && file->second.is_changed;
}

// Updates `open_` with one event for the file `name`.
void DirectoryWatch::follow_writers(std::uint32_t events, const std::string& name) const {
  if ((events & IN_OPEN) != 0) {
    ++open_[name].descriptors;
  } else if (const auto file = open_.find(name); file != open_.end()) {
    if ((events & IN_MODIFY) != 0)
      file->second.is_changed = true;
    else if ((events & IN_CLOSE_NOWRITE) == 0 || --file->second.descriptors == 0)
      // A writer has closed the file, it was moved or deleted, or a reader has closed its last open
      // descriptor.
      open_.erase(file);
  }
}

// Reads all pending events. Returns true if a wanted file has arrived or the queue has overflowed.
bool DirectoryWatch::take(const Wanted& wanted) const {
  std::array<char, 16U << 10> buffer;
  bool any = false;
  for (;;) {
    const auto size = ::read(descriptor_, buffer.data(), buffer.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return any;
    for (std::size_t at = 0; at < static_cast<std::size_t>(size);) {
      inotify_event event;
      std::memcpy(&event, buffer.data() + at, sizeof event);
      const char* const name = buffer.data() + at + sizeof event;  // The name is zero-terminated.
      at += sizeof event + event.len;
      // Events were lost or the watch has ended, so `open_` is no longer reliable.
      if ((event.mask & (IN_Q_OVERFLOW | IN_IGNORED)) != 0) open_.clear();
      if (event.len > 0) follow_writers(event.mask, name);
      const bool has_come = event.len > 0 && (event.mask & (IN_CLOSE_WRITE | IN_MOVED_TO)) != 0;
      any = any || (event.mask & IN_Q_OVERFLOW) != 0 || (has_come && wanted(name));
    }
  }
}

}  // namespace mainstay::sys
