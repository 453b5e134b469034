#include "runtime/sys/links.hpp"

#include <cerrno>
#include <climits>
#include <deque>
#include <string>

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace mainstay::sys {

namespace {

constexpr int followed_links_max = 40;  // The kernel gives up after this many.

// In a user namespace, the files of the host's root have another owner, which also owns "/".
bool is_owned_by_root(const struct ::stat& file) {
  struct ::stat top {};
  return file.st_uid == 0 || (::stat("/", &top) == 0 && file.st_uid == top.st_uid);
}

int open_below(int directory, const Path& name, int flags, ::mode_t mode) {
  int descriptor = -1;
  do {
    descriptor = ::openat(directory, name.c_str(), flags | O_CLOEXEC, mode);
  } while (descriptor < 0 && errno == EINTR);
  return descriptor;
}

// Opens a path one name at a time, and checks each link through its descriptor.
class PathWalk {
 public:
  explicit PathWalk(const Path& path) : path_{path}, steps_{path.begin(), path.end()} {}
  ~PathWalk() {
    for (const int descriptor : {directory_, entry_})
      if (descriptor >= 0) ::close(descriptor);
  }
  PathWalk(const PathWalk&) = delete;
  PathWalk& operator=(const PathWalk&) = delete;

  Result<int> open(int flags, ::mode_t mode) {
    if (steps_.empty()) return failure(ENOENT);
    while (true) {
      // A final slash gives an empty name.
      const Path name = steps_.front().empty() ? Path{"."} : steps_.front();
      steps_.pop_front();
      TRY_ASSIGN(const bool is_link, inspect(name));
      // A link in /proc can lead to a file without a name, so the kernel must follow it.
      if (is_link && !is_in_proc()) {
        TRY(follow_link());
        continue;
      }
      const int wanted = steps_.empty() ? flags : O_PATH | O_DIRECTORY;
      const int opened = open_below(directory_, name, wanted | (is_link ? 0 : O_NOFOLLOW), mode);
      if (opened < 0) return failure(errno);
      if (steps_.empty()) return opened;
      if (directory_ >= 0) ::close(directory_);
      directory_ = opened;
      reached_ /= name;
    }
  }

  // Returns whether another user can replace one of the names that open() has passed.
  bool is_changeable() const { return is_changeable_; }

 private:
  Failure failure(int error_number) const {
    return Failure{system_error("open", path_, error_number)};
  }

  // Opens `name` in the reached directory as `entry_`, and returns whether it is a link.
  Result<bool> inspect(const Path& name) {
    if (name.is_absolute()) return false;
    if (entry_ >= 0) ::close(entry_);
    entry_ = open_below(directory_, name, O_PATH | O_NOFOLLOW, 0);
    struct ::stat entry {};
    struct ::stat directory {};
    const bool exists = entry_ >= 0 && ::fstat(entry_, &entry) == 0;
    if (::fstatat(directory_, "", &directory, AT_EMPTY_PATH) != 0) return failure(errno);
    const bool is_roots = exists && is_owned_by_root(entry);
    // In a sticky directory such as /tmp, users can replace only their own entries.
    const bool is_shared = (directory.st_mode & (S_IWGRP | S_IWOTH)) != 0 &&
                           !((directory.st_mode & S_ISVTX) != 0 && is_roots);
    is_changeable_ = is_changeable_ || is_shared || !is_owned_by_root(directory);
    if (!exists || !S_ISLNK(entry.st_mode)) return false;
    if (is_roots && is_owned_by_root(directory)) return true;
    return fail(Errc::forbidden,
                "root does not follow the symbolic link '" +
                    (reached_ / name).lexically_normal().string() +
                    "', because another user can change it. Remove the link, give the path that "
                    "it leads to, or run the command as that user");
  }

  bool is_in_proc() const {
    struct ::statfs system {};
    return ::fstatfs(entry_, &system) == 0 && system.f_type == PROC_SUPER_MAGIC;
  }

  Result<void> follow_link() {
    if (++links_ > followed_links_max) return failure(ELOOP);
    std::string text(PATH_MAX, '\0');
    const ::ssize_t bytes = ::readlinkat(entry_, "", text.data(), text.size());
    if (bytes <= 0) return failure(bytes == 0 ? ENOENT : errno);
    text.resize(static_cast<std::size_t>(bytes));
    const Path target{text};
    steps_.insert(steps_.begin(), target.begin(), target.end());
    return {};
  }

  Path path_;
  std::deque<Path> steps_;
  Path reached_;  // The name of `directory_`, for messages.
  int directory_ = AT_FDCWD;
  int entry_ = -1;
  int links_ = 0;
  bool is_changeable_ = false;
};

}  // namespace

Result<int> open_descriptor(const Path& path, int flags, ::mode_t mode) {
  if (::geteuid() == 0) return PathWalk{path}.open(flags, mode);
  const int descriptor = open_below(AT_FDCWD, path, flags, mode);
  if (descriptor < 0) return Failure{system_error("open", path, errno)};
  return descriptor;
}

Result<std::ifstream> open_stream(const Path& path) {
  TRY_ASSIGN(const HeldPath held, HeldPath::of(path));
  errno = 0;
  std::ifstream stream{held.path(), std::ios::binary};
  if (!stream) return Failure{system_error("open", path, errno)};
  return stream;
}

// A path that only root can change is used as it is. The call that uses it then reports any error.
Result<HeldPath> HeldPath::opened(const Path& path, int flags, ::mode_t mode) {
  if (::geteuid() != 0) return HeldPath{-1, path};
  PathWalk walk{path};
  const Result<int> descriptor = walk.open(flags, mode);
  if (descriptor) {
    // A DirectoryOwner may have no right to enter the directories above its own.
    struct ::stat held {};
    const bool is_foreign = ::fstat(*descriptor, &held) != 0 || !is_owned_by_root(held);
    if (!is_foreign && !walk.is_changeable()) return HeldPath{*descriptor, path};
    return HeldPath{*descriptor, Path{"/proc/self/fd"} / std::to_string(*descriptor)};
  }
  const Errc why = descriptor.error().code;
  if (walk.is_changeable() || why == Errc::forbidden || why == Errc::unavailable)
    return Failure{descriptor.error()};
  return HeldPath{-1, path};
}

Result<HeldPath> HeldPath::of(const Path& path) {
  return opened(path, O_PATH);
}

Result<HeldPath> HeldPath::of_output(const Path& path, ::mode_t mode) {
  return opened(path, O_WRONLY | O_CREAT, mode);
}

Result<HeldPath> HeldPath::of_name(const Path& path) {
  if (!path.has_parent_path() || !path.has_relative_path()) return HeldPath{-1, path};
  if (!path.has_filename()) return of_name(path.parent_path());
  TRY_ASSIGN(HeldPath held, opened(path.parent_path(), O_PATH | O_DIRECTORY));
  held.path_ /= path.filename();
  return held;
}

HeldPath::~HeldPath() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

DirectoryOwner::DirectoryOwner(const HeldPath& directory) {
  struct ::stat status {};
  has_changed_ = ::geteuid() == 0 && ::stat(directory.path().c_str(), &status) == 0 &&
                 !is_owned_by_root(status);
  if (!has_changed_) return;
  ::setfsgid(status.st_gid);
  ::setfsuid(status.st_uid);
}

DirectoryOwner::~DirectoryOwner() {
  if (!has_changed_) return;
  ::setfsuid(0);
  ::setfsgid(::getegid());
}

Result<void> check_links(const Path& path) {
  const auto held = HeldPath::of(path);
  if (!held && held.error().code == Errc::forbidden) return Failure{held.error()};
  return {};
}

Result<void> check_links_below(const Path& path) {
  TRY(check_links(path));
  if (::geteuid() != 0) return {};
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at{path, error}, end; !error && at != end;
       at.increment(error))
    if (at->is_symlink(error)) TRY(check_links(at->path()));
  return {};
}

}  // namespace mainstay::sys
