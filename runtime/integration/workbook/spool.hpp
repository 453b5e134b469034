// A Spool is an append-only byte buffer with random read access. The first few MiB stay in memory,
// and the rest goes to an unnamed temporary file. Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::workbook {

class Spool {
 public:
  explicit Spool(std::size_t memory_bytes = 4U << 20) : memory_bytes_{memory_bytes} {}

  // Fails with `io_error` if the temporary file cannot be written.
  Result<void> append(std::string_view bytes);
  // Returns fewer bytes than requested only at the end. Fails with `io_error`.
  Result<std::string> read(std::uint64_t offset, std::size_t bytes);
  std::uint64_t size() const { return head_.size() + file_bytes_ + tail_.size(); }

 private:
  struct Block {
    std::uint64_t number = 0;
    std::string bytes;
  };

  // Moves the complete blocks of `tail_` to the file, and creates the file if necessary.
  Result<void> flush();
  // Returns at least one byte, starting at `offset`, which must be less than size().
  Result<std::string_view> bytes_at(std::uint64_t offset);

  std::size_t memory_bytes_;
  // The content is head_, then the file, then tail_.
  std::string head_;
  std::optional<sys::File> file_;
  std::uint64_t file_bytes_ = 0;  // Always a multiple of the block size.
  std::string tail_;
  std::vector<Block> cache_;  // A direct-mapped cache of the file's blocks.
};

}  // namespace mainstay::workbook
