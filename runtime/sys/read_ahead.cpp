#include "runtime/sys/read_ahead.hpp"

#include <cstdint>

#include <fcntl.h>

#include "runtime/sys/memory.hpp"

namespace mainstay::sys {

namespace {

// With the usual disk settings, Linux reads at most this many bytes for one read-ahead request.
constexpr std::uint64_t piece_bytes = 128 << 10;

}  // namespace

void read_ahead(const Path& path, const std::function<bool()>& go_on) {
  const auto file = File::open(path, File::Mode::read);
  if (!file) return;
  const auto size = file->size();
  if (!size || *size > available_memory()) return;
  for (std::uint64_t at = 0; at < *size && go_on(); at += piece_bytes)
    read_ahead(*file, at, piece_bytes);
}

void read_ahead(const File& file, std::uint64_t offset, std::uint64_t bytes) {
  for (std::uint64_t at = offset; at < offset + bytes; at += piece_bytes)
    ::posix_fadvise(file.descriptor(), static_cast<off_t>(at), piece_bytes, POSIX_FADV_WILLNEED);
}

}  // namespace mainstay::sys
