// Writes a zstd-compressed tar archive, file by file. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::tool {

class Archive {
 public:
  // Fails with `already_exists` or `io_error`.
  static Result<Archive> create(const std::filesystem::path& path, WallTime now);
  Archive(Archive&& other) noexcept;
  ~Archive();

  // Fails with `io_error`, or with `too_large` if the content exceeds 256 MiB.
  Result<void> add(const std::string& name, std::string_view content);
  // Writes the remaining data. No file may be added afterwards.
  Result<void> close();

 private:
  struct State;
  explicit Archive(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace mainstay::tool
