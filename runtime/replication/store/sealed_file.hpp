// A fixed-size file in which every sector has a checksum, which the code calls a seal. The
// checksums ensure that a corrupted sector is never mistaken for one that has not been written yet.
// This header is private to runtime/replication/store. Only one thread may use a SealedFile.
//
//   file   := sector …
//   sector := 508 bytes of content ∙ crc32c:u32
//
// The checksum covers owner:u64 ∙ file:u64 ∙ file size:u64 ∙ sector number:u64 ∙ content. Numbers
// are little-endian. The file's content is the concatenation of the sectors' contents, and is all
// zeros after creation.
//
// Disks write sectors of 512 bytes, or a multiple of that, atomically. After a power failure, each
// sector has either its old or its new content, with a valid checksum in both cases. Inconsistent
// content in valid sectors therefore means that a write was never completed. An invalid checksum
// means that the sector was corrupted after it was written, or that it comes from another offset,
// file or node.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

class SealedFile {
 public:
  static constexpr std::size_t sector_bytes = 512;
  static constexpr std::size_t content_bytes = 508;  // The content of one sector.

  // Identifies the file in its checksums, by its owner and by its number among that owner's files.
  struct FileId {
    std::uint64_t owner = 0;
    std::uint64_t file = 0;
  };

  // Durably creates a file of this size, and overwrites any existing file. REQUIRES: `file_bytes`
  // is a multiple of sector_bytes.
  static Result<SealedFile> create(const sys::Path& path, FileId file_id, std::uint64_t file_bytes);
  // Fails with `corrupt` if the file is missing or its size is not a multiple of sector_bytes. May
  // also fail with `io_error`.
  static Result<SealedFile> open(const sys::Path& path, FileId file_id);

  SealedFile() = default;

  // Returns the number of content bytes that the file can hold.
  std::uint64_t capacity() const { return sectors_ * content_bytes; }
  // Returns the entire content. Fails with `corrupt` and names the first sector whose checksum is
  // wrong.
  Result<std::string> read() const;

  // Moves the write position to the beginning of this sector.
  void go_to(std::uint64_t sector);
  void rewind() { go_to(0); }
  std::uint64_t position() const { return position_; }
  // Writes at the current position and advances it. Does not sync. REQUIRES: position() +
  // data.size() <= capacity().
  Result<void> append(std::string_view data);
  // Writes at the current position without advancing it, so the next write overwrites this data.
  Result<void> put(std::string_view data);
  Result<void> sync() { return file_.sync(); }

 private:
  // Computes the checksum of a sector.
  std::uint32_t seal_of(std::uint64_t sector, std::string_view content) const;
  // Appends a complete sector to `out`: the content, padded with zeros, and its checksum.
  void append_sector(std::string& out, std::uint64_t sector, std::string_view content) const;

  sys::Path path_;
  sys::File file_;
  FileId file_id_;
  std::uint64_t sectors_ = 0;
  std::uint64_t position_ = 0;  // The write position, as an offset into the content.
  std::string begun_;           // The content of the current sector before `position_`.
  std::string written_;         // A write buffer, kept to reuse its memory.
};

}  // namespace mainstay::store
