// The rows of a running node as they were at one moment, for a backup or for another node.
//
// One long read transaction would show that moment too, but LMDB could then reuse no page, and the
// record file would grow with every write. So each call opens a short view of the current rows, and
// corrects it with the earlier values that the flusher has noted (earlier_rows.hpp). The flusher
// notes a value before it commits the change, so the notes cover whatever a view can show.
//
// Private to runtime/store. One thread uses an object, and destroys it before the store.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/store/earlier_rows.hpp"
#include "runtime/store/record_store_impl.hpp"

namespace mainstay::store {

// Errors of all calls: busy if the node stops or has installed a snapshot; storage_full if the
// earlier values do not fit on the disk; corrupt; io_error.
class FrozenRows {
 public:
  static constexpr std::uint8_t tables = RecordTables::count - 1;  // all but "meta"

  struct Row {
    std::uint8_t table = 0;
    std::string key;
    std::string value;
  };
  struct Moment {
    record::Counters counters;
    RecordVersion version;
    std::vector<std::uint64_t> counts;  // by table
    std::vector<Row> meta;
  };

  // Includes all applied entries. The earlier values take at most about three times `memory_bytes`.
  static Result<std::unique_ptr<FrozenRows>> open(RecordStore& records,
                                                  std::size_t memory_bytes = 16 * limits::mib);
  ~FrozenRows();
  FrozenRows(const FrozenRows&) = delete;
  FrozenRows& operator=(const FrozenRows&) = delete;

  const Moment& moment() const { return moment_; }
  // REQUIRES: next() has not passed the row.
  Result<std::optional<std::string>> get(std::uint8_t table, std::string_view key);
  // About `bytes` of further rows, by table and then by key. Empty at the end.
  Result<std::vector<Row>> next(std::size_t bytes);

 private:
  FrozenRows(RecordStore::Impl& store, std::size_t memory_bytes);

  template <class Read>
  Result<void> with_view(const Read& read);
  Result<void> load(const lmdb::Txn& view);
  Result<void> read_piece(const lmdb::Txn& view, std::size_t bytes, std::vector<Row>& rows);
  MDB_dbi handle_of(std::uint8_t table) const;

  RecordStore::Impl& store_;
  const std::shared_ptr<EarlierRows> earlier_;
  Moment moment_;
  std::vector<std::string> last_names_;  // Rows beyond these were added later.
  std::uint8_t table_ = 0;               // With `key_`, the least row that next() may still return.
  std::string key_;
  std::uint64_t rows_read_ = 0;  // of that table
};

}  // namespace mainstay::store
