#include "runtime/sys/access.hpp"

#include <thread>
#include <tuple>

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>
#include <unistd.h>

namespace mainstay::sys {

void inherit_access(const Path& path) {
  struct ::stat parent {};
  struct ::stat own {};
  if (::stat(path.parent_path().c_str(), &parent) != 0 || ::lstat(path.c_str(), &own) != 0) return;
  const ::uid_t owner = ::geteuid() == 0 ? parent.st_uid : own.st_uid;
  const bool same_owners = owner == own.st_uid && parent.st_gid == own.st_gid;
  if (!same_owners && ::lchown(path.c_str(), owner, parent.st_gid) != 0) return;
  const ::mode_t shared = parent.st_mode & (S_ISDIR(own.st_mode) ? S_ISGID | S_IRWXG : S_IRGRP);
  if ((own.st_mode & shared) != shared)
    std::ignore =
        ::fchmodat(AT_FDCWD, path.c_str(), (own.st_mode & ALLPERMS) | shared, AT_SYMLINK_NOFOLLOW);
}

// A later chmod cannot keep the set-group-ID bit, because the systemd unit forbids it and the
// kernel clears it for a user outside the group. The directory is therefore created with the right
// mode at once, by a thread that has its own umask.
bool create_inheriting_directory(const Path& path, std::error_code& error) {
  struct ::stat parent {};
  bool is_new = false;
  if (::stat(path.parent_path().c_str(), &parent) == 0 && (parent.st_mode & S_ISGID) != 0) {
    std::thread{[&] {
      if (::unshare(CLONE_FS) == 0) ::umask(::umask(0) & ~(parent.st_mode & S_IRWXG));
      is_new = std::filesystem::create_directory(path, error);
    }}.join();
  } else {
    is_new = std::filesystem::create_directory(path, error);
  }
  if (is_new) inherit_access(path);
  return is_new;
}

bool is_stored_inside(const std::filesystem::path& path, const std::filesystem::path& directory) {
  struct ::stat outer {};
  if (::stat(directory.c_str(), &outer) != 0) return false;
  std::error_code error;
  for (auto at = std::filesystem::canonical(path, error); at.has_relative_path();
       at = at.parent_path()) {
    struct ::stat status {};
    if (::stat(at.c_str(), &status) != 0 || status.st_dev != outer.st_dev) return false;
    if (status.st_ino == outer.st_ino) return true;
  }
  return false;
}

}  // namespace mainstay::sys
