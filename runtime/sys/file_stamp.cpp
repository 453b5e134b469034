#include "runtime/sys/file_stamp.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

namespace mainstay::sys {

std::string file_stamp(const Path& path) {
  struct ::stat file {};
  if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return {};
  return fmt::format("{} {} {}.{}", file.st_ino, file.st_size, file.st_ctim.tv_sec,
                     file.st_ctim.tv_nsec);
}

bool is_protected(const Path& path) {
  struct ::stat file {};
  return ::stat(path.c_str(), &file) == 0 && file.st_uid != ::geteuid() &&
         ::eaccess(path.c_str(), W_OK) != 0;
}

}  // namespace mainstay::sys
