#include "runtime/integration/workbook/spool.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

namespace mainstay::workbook {

namespace {

constexpr std::size_t spool_block_bytes = 4U << 10;
constexpr std::size_t spool_blocks_cached = 256;
constexpr std::size_t spool_flush_bytes = 256U << 10;

Failure spool_failure(const Error& error) {
  return fail(Errc::io_error,
              "reading a large workbook needs a temporary file: " + error.message +
                  ". Set the environment variable TMPDIR to a writable directory with free space");
}

// Creates a temporary file and unlinks it. It is created in a private directory, so that no other
// user can open it before it is unlinked.
Result<sys::File> nameless_file() {
  std::error_code error;
  const sys::Path parent = std::filesystem::temp_directory_path(error);
  if (error) return fail(Errc::io_error, "there is no temporary directory");
  std::string directory = (parent / "mainstay-workbook-XXXXXX").string();
  if (::mkdtemp(directory.data()) == nullptr)
    return Failure{sys::system_error("create the directory", directory, errno)};
  auto file = sys::File::open(sys::Path{directory} / "spool", sys::File::Mode::create);
  std::filesystem::remove_all(directory, error);
  return file;
}

}  // namespace

Result<void> Spool::append(std::string_view bytes) {
  const std::size_t fits = std::min(bytes.size(), memory_bytes_ - head_.size());
  head_ += bytes.substr(0, fits);
  tail_ += bytes.substr(fits);
  return tail_.size() < spool_flush_bytes ? Result<void>{} : flush();
}

Result<void> Spool::flush() {
  if (!file_) {
    auto file = nameless_file();
    if (!file) return spool_failure(file.error());
    file_ = *std::move(file);
    cache_.resize(spool_blocks_cached);
  }
  const std::size_t bytes = tail_.size() - tail_.size() % spool_block_bytes;
  const auto written = file_->write_at(file_bytes_, std::string_view{tail_}.substr(0, bytes));
  if (!written) return spool_failure(written.error());
  file_bytes_ += bytes;
  tail_.erase(0, bytes);
  return {};
}

Result<std::string_view> Spool::bytes_at(std::uint64_t offset) {
  if (offset < head_.size()) return std::string_view{head_}.substr(offset);
  offset -= head_.size();
  if (!file_ || offset >= file_bytes_) return std::string_view{tail_}.substr(offset - file_bytes_);
  const std::uint64_t number = offset / spool_block_bytes;
  Block& block = cache_[number % cache_.size()];
  if (block.bytes.empty() || block.number != number) {
    auto bytes = file_->read_at(number * spool_block_bytes, spool_block_bytes);
    if (!bytes) return spool_failure(bytes.error());
    if (bytes->size() != spool_block_bytes)
      return spool_failure({Errc::io_error, "the file was truncated"});
    block = {number, *std::move(bytes)};
  }
  return std::string_view{block.bytes}.substr(offset % spool_block_bytes);
}

Result<std::string> Spool::read(std::uint64_t offset, std::size_t bytes) {
  std::string out;
  while (out.size() < bytes && offset + out.size() < size()) {
    TRY_ASSIGN(const std::string_view some, bytes_at(offset + out.size()));
    out += some.substr(0, bytes - out.size());
  }
  return out;
}

}  // namespace mainstay::workbook
