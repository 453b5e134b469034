#include "runtime/sys/new_file.hpp"

#include <algorithm>
#include <cerrno>
#include <string>
#include <utility>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/sys/links.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::sys {

namespace {

Failure failed_to(std::string_view action, const Path& path, int error_number) {
  Error error = system_error(action, path, error_number);
  if (error_number == EEXIST) error.code = Errc::already_exists;
  if (error_number == ENOSPC || error_number == EDQUOT) error.code = Errc::storage_full;
  if (error_number == EACCES || error_number == EPERM || error_number == EROFS)
    error.code = Errc::unauthorized;
  return Failure{std::move(error)};
}

// The file is synced in pieces of this size, so that other flushes on the same disk, such as those
// of a node's log, wait for at most one piece.
constexpr std::size_t published_piece_bytes = 4 << 20;

// Writes and syncs `content`. Returns 0 or an errno value.
int write_all(int fd, std::string_view content) {
  while (!content.empty()) {
    const ::ssize_t put =
        ::write(fd, content.data(), std::min(content.size(), published_piece_bytes));
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return errno;
    content.remove_prefix(static_cast<std::size_t>(put));
    if (!content.empty() && ::fdatasync(fd) != 0) return errno;
  }
  return ::fsync(fd) == 0 ? 0 : errno;
}

// Gives the file `from` the name `to`, without replacing an existing file. Returns 0 or an errno
// value.
int name_file(const Path& from, const Path& to) {
  if (::link(from.c_str(), to.c_str()) == 0) return 0;
  // These errors can mean that the file system has no hard links, as with FAT and some network file
  // systems. The fallback is a check followed by a rename.
  if (errno != EPERM && errno != EOPNOTSUPP && errno != ENOSYS && errno != EMLINK) return errno;
  if (::access(to.c_str(), F_OK) == 0) return EEXIST;
  return ::rename(from.c_str(), to.c_str()) == 0 ? 0 : errno;
}

}  // namespace

Result<void> write_new_file(const Path& path, std::string_view content, ::mode_t mode) {
  TRY_ASSIGN(const HeldPath held, HeldPath::of_name(path));
  const int fd = ::open(held.path().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0 && errno == EEXIST)
    return fail(Errc::already_exists,
                "'" + path.string() + "' already exists and was not overwritten");
  if (fd < 0) return Failure{system_error("create", path, errno)};
  const bool written =
      ::write(fd, content.data(), content.size()) == static_cast<::ssize_t>(content.size()) &&
      ::fchmod(fd, mode) == 0 && ::fsync(fd) == 0;
  const int error = errno;
  ::close(fd);
  if (written) return sync_directory(path.has_parent_path() ? path.parent_path() : Path{"."});
  ::unlink(held.path().c_str());
  return Failure{system_error("write", path, error)};
}

Result<void> publish_new_file(const Path& path, std::string_view content) {
  TRY_ASSIGN(const HeldPath held, HeldPath::of_name(path));
  Path part = held.path();
  part += "." + std::to_string(system_random().next()) + ".part";
  const int fd = ::open(part.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
  if (fd < 0) return failed_to("create", path, errno);
  int error = write_all(fd, content);
  // A network file system may report a full disk only when the file is closed.
  if (::close(fd) != 0 && error == 0) error = errno;
  if (error == 0) error = name_file(part, held.path());
  ::unlink(part.c_str());
  if (error != 0) return failed_to("write", path, error);
  return sync_directory(path.has_parent_path() ? path.parent_path() : Path{"."});
}

}  // namespace mainstay::sys
