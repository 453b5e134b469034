// Reads the rows of a running node as they were at one moment, for a backup or for another node.
// Such a reading is called a copy.
//
// One long read transaction would do that too, but LMDB could then reuse no pages, and the record
// file would grow with every write. Instead, each call opens a short view of the current rows, and
// corrects it with the values that changed rows had earlier (earlier_rows.hpp). The flusher, which
// writes changes to LMDB, records the old value before it commits a change. Every change that a
// view can show is therefore covered.
//
// This header is private to runtime/replication/store. An object must be used by one thread, and
// destroyed before the store.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/earlier_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"

namespace mainstay::store {

// All calls can fail with these errors: busy (the node is stopping or has installed a snapshot),
// storage_full (the earlier values do not fit on the disk), corrupt, io_error.
class FrozenRows {
 public:
  static constexpr std::uint8_t tables = RecordTables::count - 1;  // All tables except "meta".

  struct Row {
    std::uint8_t table = 0;
    std::string key;
    std::string value;
  };
  struct Moment {
    record::Counters counters;
    RecordVersion version;
    std::vector<std::uint64_t> counts;  // The number of rows in each table.
    std::vector<Row> meta;
  };

  // Starts a copy that includes all applied entries. The earlier values use at most about three
  // times `memory_bytes` of memory.
  static Result<std::unique_ptr<FrozenRows>> open(RecordStore& records,
                                                  std::size_t memory_bytes = 16 * limits::mib);
  ~FrozenRows();
  FrozenRows(const FrozenRows&) = delete;
  FrozenRows& operator=(const FrozenRows&) = delete;

  const Moment& moment() const { return moment_; }
  // Returns one row's value. REQUIRES: next() has not passed the row.
  Result<std::optional<std::string>> get(std::uint8_t table, std::string_view key);
  // Returns about `bytes` of further rows, ordered by table and key. The result is empty at the
  // end.
  Result<std::vector<Row>> next(std::size_t bytes);

 private:
  FrozenRows(RecordStore::Impl& store, std::size_t memory_bytes);

  // Calls `read` with a short read transaction on LMDB.
  template <class Read>
  Result<void> with_view(const Read& read);
  Result<void> load(const lmdb::Txn& view);
  Result<void> read_piece(const lmdb::Txn& view, std::size_t bytes, std::vector<Row>& rows);
  MDB_dbi handle_of(std::uint8_t table) const;

  RecordStore::Impl& store_;
  const std::shared_ptr<EarlierRows> earlier_;
  Moment moment_;
  // The name (table number and key) of each table's last row at the moment of the copy. Rows after
  // these were added later.
  std::vector<std::string> last_names_;
  // The table of the next row to read. `key_` is the key at which next() continues.
  std::uint8_t table_ = 0;
  std::string key_;
  std::uint64_t rows_read_ = 0;  // The rows returned from `table_` so far.
};

}  // namespace mainstay::store
