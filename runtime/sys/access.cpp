#include "runtime/sys/access.hpp"

#include <tuple>

#include <fcntl.h>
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
