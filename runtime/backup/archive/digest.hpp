// What a full set holds, kept on the disk of the node that wrote it: the key and a hash of every
// row. The node cannot open the set itself, so this tells it which rows are others later. Private
// to runtime/backup. One thread.
//
//   digest := zstd of: "mainstay digest 1" LF ∙ cluster LF ∙ name of the set LF ∙ terms LF ∙ row …
//   row    := table:u8 ∙ key bytes:u16 ∙ key ∙ hash of the value:u64, as the rows of a set are sorted
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/backup/format/packing.hpp"
#include "runtime/backup/format/set_name.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

struct DigestHead {
  SetName full;
  std::string terms;  // one line: what else must be the same for an increment
};

// Written beside the file that is there, which goes on to count until finish().
class DigestWriter {
 public:
  static Result<DigestWriter> create(const sys::Path& path, const DigestHead& head);
  Result<void> add(std::uint8_t table, std::string_view key, std::string_view value);
  // It counts from now on.
  Result<void> finish();
  // Instead of finish().
  void drop();

 private:
  explicit DigestWriter(sys::Path path) : path_{std::move(path)} {}
  Result<void> write(std::size_t bytes_min);

  sys::Path path_;
  sys::File file_;
  std::uint64_t bytes_ = 0;
  Packer packer_{1};
  std::string row_;  // kept for its memory
  std::string packed_;
};

class DigestReader {
 public:
  // Errors: not_found; corrupt: it is no digest; io_error.
  static Result<DigestReader> open(const sys::Path& path);
  const DigestHead& head() const { return head_; }

  struct Row {
    std::uint8_t table = 0;
    std::string_view key;
    std::uint64_t hash = 0;

    std::pair<std::uint8_t, std::string_view> position() const { return {table, key}; }
    bool has(std::string_view value) const;
  };
  // Goes to the next row, the first at first. Errors: corrupt, at the end at the latest.
  Result<void> advance();
  // Valid until advance(). Nothing: there was none.
  const std::optional<Row>& row() const { return row_; }

 private:
  explicit DigestReader(sys::Path path) : path_{std::move(path)} {}
  Failure damaged() const;
  // Makes `bytes` of what follows available, or as many as there are.
  Result<std::string_view> ahead(std::size_t bytes);
  Result<std::string> line();

  sys::Path path_;
  sys::File file_;
  std::uint64_t bytes_read_ = 0;
  Unpacker unpacker_;
  std::string content_;  // unpacked
  std::size_t at_ = 0;   // in it
  DigestHead head_;
  std::optional<Row> row_;
};

}  // namespace mainstay::backup
