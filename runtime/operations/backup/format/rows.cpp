#include "runtime/operations/backup/format/rows.hpp"

#include <fmt/format.h>

#include "runtime/operations/backup/format/manifest.hpp"
#include "runtime/operations/backup/format/sealed_file.hpp"
#include "runtime/replication/store/byte_order.hpp"

namespace mainstay::backup {

namespace {

constexpr std::uint8_t gone_mark = 128;  // It is added to the table's number for a deleted row.

// Removes the first `bytes` from `rest` and returns them. Returns nullopt if `rest` is shorter.
std::optional<std::string_view> take(std::string_view& rest, std::size_t bytes) {
  if (rest.size() < bytes) return std::nullopt;
  const std::string_view taken = rest.substr(0, bytes);
  rest.remove_prefix(bytes);
  return taken;
}

std::optional<FiledRow> take_row(std::string_view& rest) {
  const auto table = take(rest, 1);
  const auto key_bytes = take(rest, sizeof(std::uint16_t));
  if (!table || !key_bytes) return std::nullopt;
  const auto key = take(rest, store::get_little<std::uint16_t>(key_bytes->data()));
  if (!key) return std::nullopt;
  const auto number = static_cast<std::uint8_t>(table->front());
  if (number >= gone_mark)
    return FiledRow{static_cast<std::uint8_t>(number - gone_mark), *key, std::nullopt};
  const auto value_bytes = take(rest, sizeof(std::uint32_t));
  if (!value_bytes) return std::nullopt;
  const auto value = take(rest, store::get_little<std::uint32_t>(value_bytes->data()));
  if (!value) return std::nullopt;
  return FiledRow{number, *key, value};
}

}  // namespace

std::string rows_file_name(std::size_t number) {
  return fmt::format("rows-{:04}.age", number + 1);
}

void append_row(std::string& out, const FiledRow& row) {
  out.push_back(static_cast<char>(row.table + (row.value ? 0 : gone_mark)));
  store::append_little(out, static_cast<std::uint16_t>(row.key.size()));
  out += row.key;
  if (!row.value) return;
  store::append_little(out, static_cast<std::uint32_t>(row.value->size()));
  out += *row.value;
}

std::size_t bytes_of(const FiledRow& row) {
  const std::size_t head = 1 + sizeof(std::uint16_t) + row.key.size();
  return row.value ? head + sizeof(std::uint32_t) + row.value->size() : head;
}

Failure RowFiles::damaged(const std::string& why) const {
  return fail(Errc::corrupt, "the backup '" + folder_ + "' is corrupted: " + why);
}

Result<void> RowFiles::read_file() {
  const std::string name = rows_file_name(files_read_);
  const FileEntry& entry = files_[files_read_];
  // A file that was encrypted again may differ in size, so it gets a generous limit.
  auto sealed =
      storage_->get(folder_ + name, may_be_reencrypted_ ? 2 * rows_file_bytes : entry.bytes);
  if (!sealed && sealed.error().code != Errc::too_large) return Failure{sealed.error()};
  const auto mismatch = [&] {
    return damaged("'" + name + "' does not match the size or checksum in the manifest");
  };
  const bool matches = sealed && FileEntry::of(*sealed) == entry;
  if (!sealed || (!matches && !may_be_reencrypted_)) return mismatch();
  const auto opened =
      open_sealed_into(content_, *std::move(sealed), keys_, rows_file_bytes, folder_ + name);
  if (!opened && !matches) return mismatch();
  TRY(opened);
  at_ = 0;
  ++files_read_;
  return {};
}

Result<void> RowFiles::advance() {
  // The key of a file's last row is copied for the order check, because reading the next file
  // overwrites its memory.
  std::optional<std::pair<std::uint8_t, std::string>> last;
  if (row_ && at_ == content_.size()) last.emplace(row_->table, row_->key);
  row_.reset();
  while (at_ == content_.size()) {
    if (files_read_ == files_.size()) return {};
    TRY(read_file());
  }
  std::string_view rest = std::string_view{content_}.substr(at_);
  row_ = take_row(rest);
  if (!row_ || row_->table >= table_names.size())
    return damaged("a file in the backup contains an invalid database row");
  if (last && row_->position() <= std::pair{last->first, std::string_view{last->second}})
    return damaged("the data files of the backup are in the wrong order");
  at_ = content_.size() - rest.size();
  return {};
}

}  // namespace mainstay::backup
