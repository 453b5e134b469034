#include "runtime/replication/store/earlier_rows.hpp"

#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/watermark.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

namespace {

std::size_t memory_for_row(const std::string& name, const std::string& value) {
  constexpr std::size_t node_bytes = 128;
  return node_bytes + name.size() + value.size();
}

}  // namespace

void EarlierRows::note(consensus::Index after, Row row) {
  {
    const std::lock_guard guard{notes_mutex_};
    note_bytes_ += memory_for_row(row.name, row.value);
    notes_.push_back({after, std::move(row)});
    if (note_bytes_ <= memory_bytes_) return;
  }
  const std::lock_guard guard{mutex_};
  if (moment_) take_notes();
}

void EarlierRows::cancel(Error why) {
  const std::lock_guard guard{mutex_};
  discard(std::move(why));
}

void EarlierRows::discard(Error why) {
  status_ = Failure{std::move(why)};
  rows_.clear();
  row_bytes_ = 0;
  file_ = {};
}

void EarlierRows::begin(consensus::Index moment, std::vector<std::string> last_names) {
  const std::lock_guard guard{mutex_};
  moment_ = moment;
  last_names_ = std::move(last_names);
}

Result<void> EarlierRows::update(const std::string& position) {
  const std::lock_guard guard{mutex_};
  position_ = position;
  for (auto at = rows_.begin(); at != rows_.end() && at->first < position; at = rows_.erase(at))
    row_bytes_ -= memory_for_row(at->first, at->second);
  take_notes();
  return status_;
}

// Moves the old row values that the flusher has queued in `notes_` to `rows_`. Only a row's first
// note after the start of the copy (`moment_`) is kept, because it has the value that the copy
// needs. Rows that the copy has passed, or that sort after the table's last row, are not needed.
void EarlierRows::take_notes() {
  std::vector<Note> notes;
  {
    const std::lock_guard guard{notes_mutex_};
    notes.swap(notes_);
    note_bytes_ = 0;
  }
  if (!status_) return;
  for (auto& [after, row] : notes) {
    const std::string& last = last_names_.at(static_cast<std::uint8_t>(row.name.front()));
    if (after < moment_ || row.name < position_ || row.name > last) continue;
    const std::size_t bytes = memory_for_row(row.name, row.value);
    if (rows_.try_emplace(std::move(row.name), std::move(row.value)).second) row_bytes_ += bytes;
  }
  if (row_bytes_ <= memory_bytes_) return;
  if (auto moved = move_to_file(); !moved) discard(std::move(moved).error());
}

// The file is created in backups/, which a node clears when it starts. A crash in this function
// therefore leaves no permanent file.
Result<void> EarlierRows::open_file() {
  static std::atomic<std::uint64_t> files{0};
  const sys::Path directory = options_.data_directory / "backups" / fmt::format("{}.rows", ++files);
  TRY(sys::make_directory(directory));
  auto opened = lmdb::Env::open({.directory = directory,
                                 .map_bytes = options_.map_bytes,
                                 .flags = MDB_NOSYNC | MDB_NOLOCK | MDB_NORDAHEAD});
  TRY(sys::remove_durably(directory));
  TRY_ASSIGN(file_, std::move(opened));
  return {};
}

// Moves all of `rows_` to the file. The transactions are short, because each row can make LMDB copy
// a page, which stays in memory until the commit.
Result<void> EarlierRows::move_to_file() {
  constexpr std::size_t rows_per_commit = 1024;
  TRY_ASSIGN(const std::uint64_t free, options_.free_bytes(options_.data_directory));
  if (free < Watermark::disk_floor(options_.free_bytes_min) + 2 * row_bytes_)
    return fail(Errc::storage_full,
                fmt::format("the disk of '{}' has only {} MiB free, which leaves no room for the "
                            "records that change during the copy. Free some space on that disk",
                            options_.data_directory.string(), free / limits::mib));
  if (!file_) TRY(open_file());
  while (!rows_.empty()) {
    TRY_ASSIGN(lmdb::Txn txn, lmdb::Txn::begin(file_, lmdb::Txn::Kind::write));
    TRY_ASSIGN(table_, txn.open_table("rows", MDB_CREATE));
    for (std::size_t i = 0; i < rows_per_commit && !rows_.empty(); ++i) {
      const auto row = rows_.extract(rows_.begin());
      TRY_ASSIGN(const auto older, txn.get(table_, row.key()));
      if (!older) TRY(txn.put(table_, row.key(), row.mapped()));
    }
    TRY(txn.commit());
  }
  row_bytes_ = 0;
  return {};
}

Result<std::optional<EarlierRows::Row>> EarlierRows::first_from(const std::string& name) {
  const std::lock_guard guard{mutex_};
  if (!status_) return Failure{status_.error()};
  const auto recent = rows_.lower_bound(name);
  if (file_) {
    TRY_ASSIGN(const lmdb::Txn txn, lmdb::Txn::begin(file_, lmdb::Txn::Kind::read));
    TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(txn, table_));
    TRY_ASSIGN(const auto row, cursor.at_or_after(name));
    if (row && (recent == rows_.end() || row->key <= recent->first))
      return std::optional{Row{std::string{row->key}, std::string{row->value}}};
  }
  if (recent == rows_.end()) return std::optional<Row>{};
  return std::optional{Row{recent->first, recent->second}};
}

}  // namespace mainstay::store
