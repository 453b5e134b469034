// Keeps root from following a symbolic link that another user can create or replace. Such a link
// could lead root to read, overwrite or delete any file. Root therefore resolves a path one name at
// a time, and then uses the descriptors that it has checked, so that no later change of the path
// has any effect. The functions of file.hpp, new_file.hpp and access.hpp do this themselves.
//
// All functions fail with `forbidden` if this process runs as root, and the path leads through a
// link that belongs to another user or lies in a directory of another user. Their other errors are
// those of file.hpp. For other users, they follow all links.
#pragma once

#include <fstream>
#include <utility>

#include <sys/types.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Works like open(2). The caller owns the descriptor.
Result<int> open_descriptor(const Path& path, int flags, ::mode_t mode);
Result<std::ifstream> open_stream(const Path& path);

// A path for calls that take no descriptor. While the object exists, no other user can make path()
// lead to another place.
class HeldPath {
 public:
  // Holds an existing file or directory.
  static Result<HeldPath> of(const Path& path);
  // Holds a file that is to be written, and may create it with the permissions `mode`.
  static Result<HeldPath> of_output(const Path& path, ::mode_t mode);
  // Holds only the directory of `path`. Use it for calls that follow no link in the last name, such
  // as rename(2), unlink(2), mkdir(2) and lchown(2).
  static Result<HeldPath> of_name(const Path& path);

  HeldPath(HeldPath&& other) noexcept
      : descriptor_{std::exchange(other.descriptor_, -1)}, path_{std::move(other.path_)} {}
  ~HeldPath();

  const Path& path() const { return path_; }

 private:
  HeldPath(int descriptor, Path path) : descriptor_{descriptor}, path_{std::move(path)} {}
  static Result<HeldPath> opened(const Path& path, int flags, ::mode_t mode = 0);

  int descriptor_;
  Path path_;
};

// While this object exists, a thread of root accesses files as the owner of a held directory. Use
// it for a library that opens names in that directory. A link that the owner puts there then leads
// only to the owner's files.
class DirectoryOwner {
 public:
  explicit DirectoryOwner(const HeldPath& directory);
  ~DirectoryOwner();
  DirectoryOwner(const DirectoryOwner&) = delete;
  DirectoryOwner& operator=(const DirectoryOwner&) = delete;

 private:
  bool has_changed_ = false;
};

// Only reports a link, so that a command can fail before it changes anything. A missing path is no
// error.
Result<void> check_links(const Path& path);
// Like check_links(), but also checks everything below `path`.
Result<void> check_links_below(const Path& path);

}  // namespace mainstay::sys
