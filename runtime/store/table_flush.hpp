// Writes one frozen memory table to LMDB in key order. It reports the previous value of each row to
// running scrubs, copies and change trackers. This header is private to runtime/store. Only one
// thread at a time may use a TableFlush.
//
// Each row can make LMDB copy a page in memory, so the table is written in pieces, with one commit
// per piece. The last piece includes the counters. Until it is committed, LMDB alone does not hold
// a consistent state.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/store/memory_table.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/store/record_version.hpp"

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
  Result<void> enter_table(const lmdb::Txn& txn, std::size_t first);
  Result<void> write_row(lmdb::Txn& txn, RowChanges* for_scrub);
  Result<void> note(const lmdb::Cursor::Row& row, std::string_view before, RowChanges* for_scrub);

  RecordStore::Impl& store_;
  const std::shared_ptr<const MemoryTable> rows_;
  const record::Counters before_, after_;
  const RecordVersion version_;
  std::vector<std::shared_ptr<EarlierRows>> copies_;
  bool is_tracked_ = false;
  std::size_t table_ = 0;
  const MemoryTable::Node* next_ = nullptr;
  std::string last_stored_;  // The table's last key before the flush. Later keys are appended.
  std::size_t rows_written_ = 0;
  std::size_t bytes_written_ = 0;
};

}  // namespace mainstay::store
