// Writes the rows of one memory table, which no longer changes, to LMDB in key order. This header
// is private to runtime/replication/store. Only one thread at a time may use a TableFlush.
//
// Each row can make LMDB copy a page in memory, so the rows are written in pieces, with one commit
// per piece. The last piece includes the store's counters, such as the applied index. Until that
// piece is committed, LMDB alone does not hold a consistent state.
//
// Three kinds of running work need the previous value of each row that the flush changes:
//
//   a scrub (integrity check)  corrects its sum of row hashes
//   a copy of the records      reads the rows as they were when the copy began
//   a change tracker           lists the changed rows for a differential backup
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/replication/store/memory_table.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/replication/store/record_version.hpp"

namespace mainstay::store {

class EarlierRows;

class TableFlush {
 public:
  // `before` and `after` are the store's counters without and with the table's rows. `version` is
  // stored together with `after`.
  TableFlush(RecordStore::Impl& store, std::shared_ptr<const MemoryTable> rows,
             const record::Counters& before, const record::Counters& after, RecordVersion version);

  // Writes and commits the next piece, and returns LMDB's transaction id. After an error, nothing
  // more may be written.
  Result<std::size_t> write_piece(std::size_t rows_max, std::size_t bytes_max);

  bool is_done() const { return table_ == MemoryTable::tables; }
  std::size_t rows_written() const { return rows_written_; }
  std::size_t bytes_written() const { return bytes_written_; }
  const record::Counters& counters() const { return after_; }

 private:
  Table table() const { return static_cast<Table>(table_); }
  // Moves to the first row of the first table, from number `first` on, that has rows to write.
  Result<void> enter_table(const lmdb::Txn& txn, std::size_t first);
  // Writes the row `next_`. `for_scrub` collects the hash changes, and is null if no scrub runs.
  Result<void> write_row(lmdb::Txn& txn, RowChanges* for_scrub);
  // Reports the row's previous value to the trackers, the copies and the scrub. `before` is empty
  // if the row did not exist.
  Result<void> note(const lmdb::Cursor::Row& row, std::string_view before, RowChanges* for_scrub);

  RecordStore::Impl& store_;
  const std::shared_ptr<const MemoryTable> rows_;
  const record::Counters before_, after_;
  const RecordVersion version_;
  // The running copies of the records that receive previous values from this flush.
  std::vector<std::shared_ptr<EarlierRows>> copies_;
  // True if a change tracker, which lists changed rows for a differential backup, also needs the
  // previous values.
  bool is_tracked_ = false;
  // The number of the current `Table`, and its next row to write.
  std::size_t table_ = 0;
  const MemoryTable::Node* next_ = nullptr;
  std::string last_stored_;  // The table's last key before the flush. Later keys are appended.
  std::size_t rows_written_ = 0;
  std::size_t bytes_written_ = 0;
};

}  // namespace mainstay::store
