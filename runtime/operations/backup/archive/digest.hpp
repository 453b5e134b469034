// The digest of a full backup, which lists the key and a hash of every row. It is kept on the disk
// of the node that made the backup. The node cannot decrypt its own backups, so it uses the digest
// to find the changed rows for a differential backup. Private to runtime/operations/backup. The
// classes are not thread-safe.
//
// The file is compressed with zstd, and its rows are in the same order as in the backup:
//
//   digest := "mainstay digest 1" LF ∙ cluster LF ∙ backup name LF ∙ terms LF ∙ row …
//   row    := table:u8 ∙ key bytes:u16 ∙ key ∙ hash of the value:u64
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/operations/backup/format/packing.hpp"
#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

struct DigestHead {
  SetName full;
  // One line with the settings, such as the public keys, that a differential backup must share with
  // `full`.
  std::string terms;
};

// Writes a digest to a temporary file. The previous digest stays valid until finish().
class DigestWriter {
 public:
  static Result<DigestWriter> create(const sys::Path& path, const DigestHead& head);
  Result<void> add(std::uint8_t table, std::string_view key, std::string_view value);
  // Durably replaces the previous digest with this one.
  Result<void> finish();
  // Deletes the temporary file. Call it instead of finish().
  void drop();

 private:
  explicit DigestWriter(sys::Path path) : path_{std::move(path)} {}
  // Writes the compressed data in `packed_` to the file, if there are at least `bytes_min` bytes.
  Result<void> write(std::size_t bytes_min);

  sys::Path path_;
  sys::File file_;
  std::uint64_t bytes_ = 0;
  Packer packer_{1};
  std::string row_;  // A buffer that is reused to avoid allocations.
  std::string packed_;
};

class DigestReader {
 public:
  // Errors: not_found, io_error, or corrupt if the file is not a digest.
  static Result<DigestReader> open(const sys::Path& path);
  const DigestHead& head() const { return head_; }

  struct Row {
    std::uint8_t table = 0;
    std::string_view key;
    std::uint64_t hash = 0;

    std::pair<std::uint8_t, std::string_view> position() const { return {table, key}; }
    // Returns true if the row's hash matches `value`, so the row is unchanged.
    bool has(std::string_view value) const;
  };
  // Moves to the next row. The first call moves to the first row. Errors: corrupt, which may be
  // detected only at the end of the file.
  Result<void> advance();
  // Returns the current row, which is valid until the next advance(), or nullopt at the end.
  const std::optional<Row>& row() const { return row_; }

 private:
  explicit DigestReader(sys::Path path) : path_{std::move(path)} {}
  Failure damaged() const;
  // Returns the unread data, after decompressing until it has at least `bytes` or the file ends.
  Result<std::string_view> ahead(std::size_t bytes);
  Result<std::string> line();

  sys::Path path_;
  sys::File file_;
  std::uint64_t bytes_read_ = 0;
  Unpacker unpacker_;
  std::string content_;  // The decompressed data.
  std::size_t at_ = 0;   // The read position in `content_`.
  DigestHead head_;
  std::optional<Row> row_;
};

}  // namespace mainstay::backup
