// Reads the ZIP archive that contains a workbook. The files in the archive are called parts. Only
// package.cpp uses libzip. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "runtime/base/result.hpp"

struct zip;

namespace mainstay::workbook {

// Random access to the contents of a file, which may be on disk or in memory.
struct Bytes {
  std::uint64_t size = 0;
  // Returns fewer bytes than requested only at the end of the file.
  std::function<Result<std::string>(std::uint64_t offset, std::size_t bytes)> read_at;

  static Bytes of(std::string content);
  // Fails with `not_found` or `io_error`.
  static Result<Bytes> of_file(const std::string& path);
};

// Returns the next unpacked bytes of a part, or "" at its end.
using PartReader = std::function<Result<std::string>()>;

class Package : public std::enable_shared_from_this<Package> {
 public:
  // Fails with `invalid_argument` if this is not a valid archive, and with `too_large` if the total
  // unpacked size of the parts exceeds `unpacked_bytes_max`.
  static Result<std::shared_ptr<Package>> open(Bytes bytes, std::uint64_t unpacked_bytes_max);
  explicit Package(Bytes bytes);
  Package(const Package&) = delete;
  Package& operator=(const Package&) = delete;
  ~Package();

  // Returns true if the archive has a part with this name, such as "xl/workbook.xml". Names are not
  // case-sensitive, and a backslash in the archive counts as a slash.
  bool has(const std::string& part) const;
  // Opens a part for reading. The reader keeps the package alive, and fails if the part's size or
  // checksum differs from what the archive states. The errors are `invalid_argument` and those of
  // Bytes::read_at.
  Result<PartReader> read(const std::string& part);

 private:
  struct Input;

  // Returns a negative number if there is no such part.
  std::int64_t index_of(const std::string& part) const;
  // Returns the original error if reading the file has failed, and otherwise damaged(cause).
  Failure failure(const std::string& cause) const;
  Result<void> check_size(std::uint64_t unpacked_bytes_max) const;

  std::unique_ptr<Input> input_;
  ::zip* archive_ = nullptr;
};

// Returns the error for a corrupted workbook, with `cause` as the detail.
Failure damaged(const std::string& cause);
// Returns the error that `what` exceeds the size limit. It names the option and the setting that
// raise the limit.
Failure exceeds_unpacked_limit(const std::string& what, std::uint64_t limit);

}  // namespace mainstay::workbook
