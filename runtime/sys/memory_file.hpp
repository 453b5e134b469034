// A file that exists only in this process's memory, for libraries that accept nothing but a path.
#pragma once

#include <memory>
#include <string_view>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

class MemoryFile {
 public:
  // Fails with `io_error`.
  static Result<std::unique_ptr<MemoryFile>> create(std::string_view content);
  ~MemoryFile();
  MemoryFile(const MemoryFile&) = delete;
  MemoryFile& operator=(const MemoryFile&) = delete;

  // Returns a path that is valid in this process for as long as the object lives.
  Path path() const;

 private:
  explicit MemoryFile(int descriptor) : descriptor_{descriptor} {}

  const int descriptor_;
};

}  // namespace mainstay::sys
