// `store_` is the record store. Its members `trackers`, `copies` and `scrub` are the three
// receivers of previous values that the header lists. "Table" has two meanings here: the memory
// table `rows_` holds the rows of all LMDB tables, and table() is the LMDB table that is being
// written.
#include "runtime/replication/store/table_flush.hpp"

#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/earlier_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"

namespace mainstay::store {

TableFlush::TableFlush(RecordStore::Impl& store, std::shared_ptr<const MemoryTable> rows,
                       const record::Counters& before, const record::Counters& after,
                       RecordVersion version)
    : store_{store},
      rows_{std::move(rows)},
      before_{before},
      after_{after},
      version_{std::move(version)} {}

Result<std::size_t> TableFlush::write_piece(std::size_t rows_max, std::size_t bytes_max) {
  RowChanges changes;
  RowChanges* const for_scrub = store_.scrub.running() ? &changes : nullptr;
  TRY_ASSIGN(lmdb::Txn txn, lmdb::Txn::begin(store_.env.env(), lmdb::Txn::Kind::write));
  // The first piece determines which change trackers (for differential backups) and which running
  // copies of the records receive the previous row values from this flush.
  if (rows_written_ == 0) {
    TRY(enter_table(txn, 0));
    is_tracked_ = store_.trackers.begin(before_.applied_index);
    const std::lock_guard guard{store_.mutex};
    copies_ = store_.copies;
  }
  const std::size_t rows = rows_written_, bytes = bytes_written_;
  while (!is_done() && rows_written_ - rows < rows_max && bytes_written_ - bytes < bytes_max) {
    TRY(write_row(txn, for_scrub));
    next_ = next_->next();
    if (next_ == nullptr) TRY(enter_table(txn, table_ + 1));
  }
  if (is_done()) {
    const MDB_dbi meta = store_.tables.meta;
    TRY(put_counters(txn, meta, MUTANT(applied_index_not_in_transaction) ? before_ : after_));
    TRY(put_version(txn, meta, version_));
    store_.trackers.end(after_.applied_index);
    copies_.clear();
  }
  const std::size_t commit = mdb_txn_id(txn.get());
  // The commit goes through the scrub (the integrity check), so that a running scrub receives the
  // hash differences in `changes` atomically with the commit.
  TRY(store_.scrub.commit(txn, for_scrub));
  return commit;
}

Result<void> TableFlush::enter_table(const lmdb::Txn& txn, std::size_t first) {
  for (table_ = first; !is_done(); ++table_) {
    next_ = rows_->first_from(table(), {});
    if (next_ == nullptr) continue;
    TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(txn, store_.tables.of(table())));
    TRY_ASSIGN(const auto last, cursor.last());
    last_stored_ = last ? last->key : "";
    break;
  }
  return {};
}

// Keys after the last stored key are written with MDB_APPEND, which leaves LMDB's pages full. Rows
// of the `commits` table always use that flag, so that LMDB rejects a row that is out of order.
Result<void> TableFlush::write_row(lmdb::Txn& txn, RowChanges* for_scrub) {
  const lmdb::Cursor::Row row{next_->key(), next_->value_at(MemoryTable::latest).value()};
  const MDB_dbi handle = store_.tables.of(table());
  const bool is_new = row.key > last_stored_;
  ++rows_written_;
  bytes_written_ += row.key.size() + row.value.size();
  if (is_tracked_ || !copies_.empty() || for_scrub != nullptr) {
    std::optional<std::string_view> before;
    if (!is_new) {
      TRY_ASSIGN(before, txn.get(handle, row.key));
    }
    TRY(note(row, before.value_or(""), for_scrub));
  }
  // An empty value means that the row was erased. If LMDB never had the row, there is nothing to
  // do.
  if (row.value.empty())
    return is_new || MUTANT(erasure_not_flushed) ? Result<void>{} : txn.erase(handle, row.key);
  const bool appends = is_new || table() == Table::commits;
  return txn.put(handle, row.key, row.value, appends ? unsigned{MDB_APPEND} : 0U);
}

Result<void> TableFlush::note(const lmdb::Cursor::Row& row, std::string_view before,
                              RowChanges* for_scrub) {
  const auto number = static_cast<std::uint8_t>(table_);
  if (is_tracked_) store_.trackers.note(number, row.key, before);
  for (const auto& copy : copies_)
    copy->note(before_.applied_index, {row_name(number, row.key), std::string{before}});
  if (for_scrub == nullptr) return {};
  const auto hash_of = [this, &row](std::string_view value) {
    return value.empty() ? Result<Hash128>{Hash128{}} : hash_of_row(table(), row.key, value);
  };
  TRY_ASSIGN(const Hash128 removed, hash_of(before));
  TRY_ASSIGN(const Hash128 added, hash_of(row.value));
  if (added != removed)
    for_scrub->push_back({table(), std::string{row.key}, subtract(added, removed)});
  return {};
}

}  // namespace mainstay::store
