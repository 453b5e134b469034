#include "runtime/operations/backup/archive/digest.hpp"

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/replication/store/byte_order.hpp"

namespace mainstay::backup {

namespace {

constexpr std::string_view digest_kind = "mainstay digest 1";
constexpr std::size_t line_bytes_max = 64 * limits::kib;
// The size of one read or write of the file.
constexpr std::size_t piece_bytes = 256 * limits::kib;
// The file is synced each time it grows by this much. One large sync at the end would delay the
// syncs of the node's log.
constexpr std::size_t digest_sync_bytes = 4 * limits::mib;
constexpr std::size_t row_head_bytes = 1 + sizeof(std::uint16_t);

std::uint64_t short_hash(std::string_view value) {
  return xxh3_128(value)[0];
}

sys::Path new_digest(sys::Path path) {
  return path += ".new";
}

}  // namespace

Result<DigestWriter> DigestWriter::create(const sys::Path& path, const DigestHead& head) {
  DigestWriter writer{path};
  TRY_ASSIGN(writer.file_, sys::File::open(new_digest(path), sys::File::Mode::create));
  writer.packer_.pack(fmt::format("{}\n{}\n{}\n{}\n", digest_kind, to_string(head.full.cluster),
                                  head.full.text(), head.terms),
                      writer.packed_);
  return writer;
}

Result<void> DigestWriter::write(std::size_t bytes_min) {
  if (packed_.size() < bytes_min) return {};
  TRY(file_.write_at(bytes_, packed_));
  const std::uint64_t before = std::exchange(bytes_, bytes_ + packed_.size());
  packed_.clear();
  if (before / digest_sync_bytes == bytes_ / digest_sync_bytes) return {};
  return file_.sync();
}

Result<void> DigestWriter::add(std::uint8_t table, std::string_view key, std::string_view value) {
  row_.assign(1, static_cast<char>(table));
  store::append_little(row_, static_cast<std::uint16_t>(key.size()));
  row_ += key;
  store::append_little(row_, short_hash(value));
  packer_.pack(row_, packed_);
  return write(piece_bytes);
}

Result<void> DigestWriter::finish() {
  packer_.finish(packed_);
  TRY(write(0));
  TRY(file_.sync());
  return sys::rename_durably(new_digest(path_), path_);
}

void DigestWriter::drop() {
  std::error_code ignored;
  std::filesystem::remove(new_digest(path_), ignored);
}

bool DigestReader::Row::has(std::string_view value) const {
  return hash == short_hash(value);
}

Failure DigestReader::damaged() const {
  return fail(Errc::corrupt, "'" + path_.string() +
                                 "' is corrupted or is not a backup digest (the checksum file that "
                                 "differential backups use)");
}

Result<std::string_view> DigestReader::ahead(std::size_t bytes) {
  if (content_.size() - at_ < bytes) {
    content_.erase(0, at_);
    at_ = 0;
  }
  while (content_.size() < at_ + bytes) {
    TRY_ASSIGN(const std::string piece, file_.read_at(bytes_read_, piece_bytes));
    bytes_read_ += piece.size();
    if (!unpacker_.unpack(piece, content_, std::string::npos)) return damaged();
    if (piece.empty()) break;
  }
  return std::string_view{content_}.substr(at_);
}

Result<std::string> DigestReader::line() {
  TRY_ASSIGN(std::string_view text, ahead(line_bytes_max));
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return damaged();
  at_ += end + 1;
  return std::string{text.substr(0, end)};
}

Result<DigestReader> DigestReader::open(const sys::Path& path) {
  DigestReader reader{path};
  TRY_ASSIGN(reader.file_, sys::File::open(path, sys::File::Mode::read));
  TRY_ASSIGN(const std::string kind, reader.line());
  TRY_ASSIGN(const std::string cluster, reader.line());
  TRY_ASSIGN(const std::string name, reader.line());
  TRY_ASSIGN(reader.head_.terms, reader.line());
  const auto words = words_of_hex(cluster);
  const auto full = words ? SetName::parse(ClusterId{*words}, name) : std::nullopt;
  if (kind != digest_kind || !full) return reader.damaged();
  reader.head_.full = *full;
  return reader;
}

Result<void> DigestReader::advance() {
  row_.reset();
  TRY_ASSIGN(std::string_view rest, ahead(row_head_bytes));
  // The file may end only between two rows, and with a complete zstd frame.
  if (rest.empty()) return unpacker_.is_whole() ? Result<void>{} : damaged();
  if (rest.size() < row_head_bytes) return damaged();
  const std::size_t key_bytes = store::get_little<std::uint16_t>(rest.data() + 1);
  const std::size_t bytes = row_head_bytes + key_bytes + sizeof(std::uint64_t);
  TRY_ASSIGN(rest, ahead(bytes));
  if (rest.size() < bytes) return damaged();
  row_ = Row{static_cast<std::uint8_t>(rest.front()), rest.substr(row_head_bytes, key_bytes),
             store::get_little<std::uint64_t>(rest.data() + row_head_bytes + key_bytes)};
  at_ += bytes;
  return {};
}

}  // namespace mainstay::backup
