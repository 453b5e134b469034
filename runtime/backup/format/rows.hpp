// Rows as the files of a set hold them. Private to runtime/backup. One thread.
//
//   rows file := row …      each at most rows_file_bytes, before it is packed and sealed
//   row       := table:u8 ∙ key bytes:u16 ∙ key ∙ value bytes:u32 ∙ value
//              | 128 + table:u8 ∙ key bytes:u16 ∙ key    the row of the full set is gone
//   Little-endian; table after table, each in the order of its keys, through all files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/backup/format/file_entry.hpp"
#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::backup {

inline constexpr std::size_t rows_file_bytes = 64 * limits::mib;

// "rows-0001.age" for 0.
std::string rows_file_name(std::size_t number);

struct FiledRow {
  std::uint8_t table = 0;
  std::string_view key;
  std::optional<std::string_view> value;  // nothing: it is gone

  // By which rows are sorted.
  std::pair<std::uint8_t, std::string_view> position() const { return {table, key}; }
};

void append_row(std::string& out, const FiledRow& row);
std::size_t bytes_of(const FiledRow& row);

// Reads the rows of one set. A damaged, cut or exchanged file is refused as a whole, before any of
// its rows.
class RowFiles {
 public:
  // `folder`: of the set, with '/' behind it. `place` must outlive this. If `may_be_reencrypted`,
  // a file with another checksum is accepted if it decrypts and its rows are in order.
  RowFiles(Place& place, std::string folder, std::vector<FileEntry> files,
           std::vector<SecretKey> keys, bool may_be_reencrypted)
      : place_{&place},
        folder_{std::move(folder)},
        files_{std::move(files)},
        keys_{std::move(keys)},
        may_be_reencrypted_{may_be_reencrypted} {}

  // Goes to the next row, the first at first. Errors: corrupt; as Place::get().
  Result<void> advance();
  // Valid until advance(). Nothing: there was none.
  const std::optional<FiledRow>& row() const { return row_; }

 private:
  Failure damaged(const std::string& why) const;
  Result<void> read_file();

  Place* place_;
  std::string folder_;
  std::vector<FileEntry> files_;
  std::vector<SecretKey> keys_;
  bool may_be_reencrypted_;
  std::size_t files_read_ = 0;
  std::string content_;  // of the last one
  std::size_t at_ = 0;   // in it
  std::optional<FiledRow> row_;
};

}  // namespace mainstay::backup
