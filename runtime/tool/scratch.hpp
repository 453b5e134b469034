// A temporary directory for a command's working data, such as all records of a backup.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "runtime/sys/file.hpp"

namespace mainstay::tool {

// Creates a directory in `parent`, or in the system's temporary directory if `parent` is empty.
// Other users cannot open it, because it holds decrypted data. The function also removes the
// directories that killed commands left in the same parent. Fails with `io_error`.
Result<std::filesystem::path> make_own_directory(const std::string& parent);

// Owns a directory from make_own_directory(), and removes it on destruction.
class Scratch {
 public:
  explicit Scratch(std::filesystem::path path);
  ~Scratch();
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  const std::filesystem::path path_;
  std::optional<sys::LockFile> lock_;  // The lock marks the directory as in use.
};

}  // namespace mainstay::tool
