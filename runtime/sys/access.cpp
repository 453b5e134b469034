#include "runtime/sys/access.hpp"

#include <cerrno>
#include <thread>
#include <tuple>

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/sys/links.hpp"

namespace mainstay::sys {

void inherit_access(const Path& path) {
  const auto held = HeldPath::of_name(path);
  if (!held) return;
  const Path& file = held->path();
  struct ::stat parent {};
  struct ::stat own {};
  if (::stat(file.parent_path().c_str(), &parent) != 0 || ::lstat(file.c_str(), &own) != 0) return;
  const ::uid_t owner = ::geteuid() == 0 ? parent.st_uid : own.st_uid;
  const bool same_owners = owner == own.st_uid && parent.st_gid == own.st_gid;
  if (!same_owners && ::lchown(file.c_str(), owner, parent.st_gid) != 0) return;
  // A directory gets the parent's group permissions and its set-group-ID bit. A file gets only the
  // group's read permission.
  const ::mode_t shared = parent.st_mode & (S_ISDIR(own.st_mode) ? S_ISGID | S_IRWXG : S_IRGRP);
  if ((own.st_mode & shared) != shared)
    std::ignore =
        ::fchmodat(AT_FDCWD, file.c_str(), (own.st_mode & ALLPERMS) | shared, AT_SYMLINK_NOFOLLOW);
}

// A directory inherits the set-group-ID bit from its parent, but a later chmod would lose the bit.
// The systemd unit forbids setting it, and the kernel clears it for a user outside the group. The
// directory must therefore get its group permissions when it is created, which needs another umask.
// A separate thread changes the umask after unshare(), so that no other thread is affected.
bool create_inheriting_directory(const Path& path, std::error_code& error) {
  const auto held = HeldPath::of_name(path);
  if (!held) {
    const bool is_missing = held.error().code == Errc::not_found;
    error = {is_missing ? ENOENT : EACCES, std::generic_category()};
    return false;
  }
  struct ::stat parent {};
  bool is_new = false;
  if (::stat(path.parent_path().c_str(), &parent) == 0 && (parent.st_mode & S_ISGID) != 0) {
    std::thread{[&] {
      // umask(0) returns the old mask, which can be read only by setting it. The outer call
      // restores that mask without the group permissions that the parent has, so the directory gets
      // them.
      if (::unshare(CLONE_FS) == 0) ::umask(::umask(0) & ~(parent.st_mode & S_IRWXG));
      is_new = std::filesystem::create_directory(held->path(), error);
    }}.join();
  } else {
    is_new = std::filesystem::create_directory(held->path(), error);
  }
  if (is_new) inherit_access(path);
  return is_new;
}

bool is_stored_inside(const std::filesystem::path& path, const std::filesystem::path& directory) {
  struct ::stat outer {};
  if (::stat(directory.c_str(), &outer) != 0) return false;
  std::error_code error;
  // Walk up from `path`, and compare each ancestor with `directory` by device and inode.
  for (auto at = std::filesystem::canonical(path, error); at.has_relative_path();
       at = at.parent_path()) {
    struct ::stat status {};
    if (::stat(at.c_str(), &status) != 0 || status.st_dev != outer.st_dev) return false;
    if (status.st_ino == outer.st_ino) return true;
  }
  return false;
}

Result<void> check_directory(const Path& directory, bool writes) {
  // Opening the directory makes a network file system ask its server instead of its cache.
  std::error_code error;
  const std::filesystem::directory_iterator entries{directory, error};
  if (error) return fail(Errc::unavailable, system_error("list", directory, error.value()).message);
  if (writes && ::eaccess(directory.c_str(), W_OK) != 0)
    return fail(Errc::unavailable, system_error("write to", directory, errno).message);
  return {};
}

}  // namespace mainstay::sys
