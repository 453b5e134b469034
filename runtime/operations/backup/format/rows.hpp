// Encodes and reads the row files of a backup. Private to runtime/operations/backup. The classes
// are not thread-safe.
//
//   rows file := row …
//   row       := table:u8 ∙ key bytes:u16 ∙ key ∙ value bytes:u32 ∙ value
//              | 128 + table:u8 ∙ key bytes:u16 ∙ key
//
// The second form of a row appears in a differential backup, and deletes a row of the full backup.
// Numbers are little-endian. The rows are sorted by table and then by key, across all files. A file
// has at most `rows_file_bytes` before it is compressed and encrypted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/format/file_entry.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

inline constexpr std::size_t rows_file_bytes = 64 * limits::mib;

// Returns the name of a row file, such as "rows-0001.age" for number 0.
std::string rows_file_name(std::size_t number);

struct FiledRow {
  std::uint8_t table = 0;
  std::string_view key;
  std::optional<std::string_view> value;  // It is unset for a deleted row.

  // Returns the row's sort key.
  std::pair<std::uint8_t, std::string_view> position() const { return {table, key}; }
};

void append_row(std::string& out, const FiledRow& row);
// Returns the number of bytes that append_row() writes for the row.
std::size_t bytes_of(const FiledRow& row);

// Reads the rows of one backup. A damaged, truncated or swapped file is rejected before any of its
// rows is returned.
class RowFiles {
 public:
  // `folder` is the backup's folder, with a trailing '/'. `storage` must outlive this object. Set
  // `may_be_reencrypted` if the files may have been encrypted again with other keys, which changes
  // their checksums. A file with a different checksum is then accepted if it decrypts and its rows
  // are in order.
  RowFiles(Storage& storage, std::string folder, std::vector<FileEntry> files,
           std::vector<SecretKey> keys, bool may_be_reencrypted)
      : storage_{&storage},
        folder_{std::move(folder)},
        files_{std::move(files)},
        keys_{std::move(keys)},
        may_be_reencrypted_{may_be_reencrypted} {}

  // Moves to the next row. The first call moves to the first row. Errors: corrupt, and those of
  // Storage::get().
  Result<void> advance();
  // Returns the current row, which is valid until the next advance(), or nullopt at the end.
  const std::optional<FiledRow>& row() const { return row_; }

 private:
  // Returns the error `corrupt` for this backup, with the reason `why`.
  Failure damaged(const std::string& why) const;
  Result<void> read_file();

  Storage* storage_;
  std::string folder_;
  std::vector<FileEntry> files_;
  std::vector<SecretKey> keys_;
  bool may_be_reencrypted_;
  std::size_t files_read_ = 0;
  std::string content_;  // The decompressed content of the current file.
  std::size_t at_ = 0;   // The read position in `content_`.
  std::optional<FiledRow> row_;
};

}  // namespace mainstay::backup
