// The flusher passes the old value of each changed row to every EarlierRows object in the store's
// list `copies`. open() registers `earlier_` there between two flushes, so that it misses no
// change.
//
// For example, assume that a table had the rows a=1 and c=3 at the start. Later, a is set to 2, b
// is added and c is erased. A view then shows a=2 and b. `earlier_` holds a=1, an empty value for
// b, and c=3. read_piece() merges both, and returns a=1 and c=3.
#include "runtime/replication/store/frozen_rows.hpp"

#include <utility>

namespace mainstay::store {

namespace {

Error copy_cancelled() {
  return {Errc::busy, "the node is stopping, or is replacing its records with a snapshot"};
}

}  // namespace

// --- called by the thread that applies log entries ---

void RecordStore::Impl::cancel_copies() {
  const std::lock_guard guard{mutex};
  for (const auto& copy : copies) copy->cancel(copy_cancelled());
}

// --- called by the thread that reads the copy ---

FrozenRows::FrozenRows(RecordStore::Impl& store, std::size_t memory_bytes)
    : store_{store}, earlier_{std::make_shared<EarlierRows>(store.options, memory_bytes)} {}

// cancel() frees the saved old row values on this thread. The flusher may hold the last reference
// to `earlier_`, and should not have to close its large file.
FrozenRows::~FrozenRows() {
  earlier_->cancel(copy_cancelled());
  const std::lock_guard guard{store_.mutex};
  std::erase(store_.copies, earlier_);
}

template <class Read>
Result<void> FrozenRows::with_view(const Read& read) {
  if (!store_.copies_go_on()) return Failure{copy_cancelled()};
  TRY_ASSIGN(MDB_txn* const begun, store_.begin_read());
  lmdb::Txn view{store_.env.env(), begun};
  Result<void> result = read(view);
  store_.end_read(view.release());
  return result;
}

MDB_dbi FrozenRows::handle_of(std::uint8_t table) const {
  return store_.tables.of(static_cast<Table>(table));
}

Result<std::unique_ptr<FrozenRows>> FrozenRows::open(RecordStore& records,
                                                     std::size_t memory_bytes) {
  std::unique_ptr<FrozenRows> rows{new FrozenRows{records.impl(), memory_bytes}};
  RecordStore::Impl& store = records.impl();
  TRY(store.flusher.after_flush([&] {
    return rows->with_view([&](const lmdb::Txn& view) -> Result<void> {
      TRY(rows->load(view));
      const std::lock_guard guard{store.mutex};
      store.copies.push_back(rows->earlier_);
      return {};
    });
  }));
  return rows;
}

// Reads the state at the start of the copy: the counters, each table's size and last row, and the
// "meta" rows.
Result<void> FrozenRows::load(const lmdb::Txn& view) {
  const MDB_dbi meta = store_.tables.meta;
  TRY_ASSIGN(moment_.counters, get_counters(view, meta));
  TRY_ASSIGN(moment_.version,
             get_version(view, meta, record::newest_version(store_.options.apply.forms)));
  for (std::uint8_t table = 0; table < tables; ++table) {
    TRY_ASSIGN(moment_.counts.emplace_back(), view.count(handle_of(table)));
    TRY_ASSIGN(lmdb::Cursor end, lmdb::Cursor::open(view, handle_of(table)));
    TRY_ASSIGN(const auto last, end.last());
    last_names_.push_back(row_name(table, last ? last->key : ""));
  }
  TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(view, meta));
  TRY_ASSIGN(auto row, cursor.first());
  while (row) {
    moment_.meta.push_back({tables, std::string{row->key}, std::string{row->value}});
    TRY_ASSIGN(row, cursor.next());
  }
  earlier_->begin(moment_.counters.applied_index, last_names_);
  return {};
}

Result<std::optional<std::string>> FrozenRows::get(std::uint8_t table, std::string_view key) {
  const std::string name = row_name(table, key);
  std::string value;
  TRY(with_view([&](const lmdb::Txn& view) -> Result<void> {
    TRY_ASSIGN(const auto current, view.get(handle_of(table), key));
    if (current && name <= last_names_.at(table)) value = *current;
    return {};
  }));
  TRY(earlier_->update(row_name(table_, key_)));
  TRY_ASSIGN(auto earlier, earlier_->first_from(name));
  if (earlier && earlier->name == name) value = std::move(earlier->value);
  return value.empty() ? std::nullopt : std::optional{std::move(value)};
}

Result<std::vector<FrozenRows::Row>> FrozenRows::next(std::size_t bytes) {
  std::vector<Row> rows;
  while (rows.empty() && table_ < tables)
    TRY(with_view([&](const lmdb::Txn& view) { return read_piece(view, bytes, rows); }));
  return rows;
}

// Appends about `bytes` of rows from the table `table_`, and moves on to the next table at its end.
// It merges the current and the earlier rows in key order. An earlier value replaces the current
// one, and an empty earlier value means that the row did not exist yet.
//
// The table must yield as many rows as it had at the start. The state hash would not reveal a
// missing row of an index, but this count does.
Result<void> FrozenRows::read_piece(const lmdb::Txn& view, std::size_t bytes,
                                    std::vector<Row>& rows) {
  const std::string_view last = std::string_view{last_names_[table_]}.substr(1);
  TRY(earlier_->update(row_name(table_, key_)));
  TRY_ASSIGN(auto earlier, earlier_->first_from(row_name(table_, key_)));
  TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(view, handle_of(table_)));
  TRY_ASSIGN(auto current, key_.empty() ? cursor.first() : cursor.at_or_after(key_));
  for (std::size_t read = 0; rows_read_ < moment_.counts[table_];) {
    if (read >= bytes) return {};
    // An earlier row's name is its table number in one byte, followed by its key.
    const bool is_earlier = earlier && earlier->name <= last_names_[table_] &&
                            (!current || std::string_view{earlier->name}.substr(1) <= current->key);
    Row row;
    if (is_earlier)
      row = {table_, earlier->name.substr(1), std::move(earlier->value)};
    else if (current)
      row = {table_, std::string{current->key}, std::string{current->value}};
    if (row.key.empty() || row.key < key_ || row.key > last)
      return fail(Errc::corrupt, "the records are corrupted: a row is missing or out of order");
    // Appending a zero byte gives the smallest key after this one.
    key_.assign(row.key).push_back('\0');
    if (is_earlier) {
      TRY_ASSIGN(earlier, earlier_->first_from(row_name(table_, key_)));
    }
    if (current && current->key == row.key) {
      TRY_ASSIGN(current, cursor.next());
    }
    read += row.key.size() + row.value.size();
    if (row.value.empty()) continue;
    rows.push_back(std::move(row));
    ++rows_read_;
  }
  ++table_;
  key_.clear();
  rows_read_ = 0;
  return {};
}

}  // namespace mainstay::store
