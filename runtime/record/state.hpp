// The interface to the tables of the record state machine. runtime/replication/store implements it
// with LMDB. memory_state.hpp implements it with ordered maps, for models and tests.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/types.hpp"

namespace mainstay::record {

// The result of looking up one record. `revision` is the latest revision that was applied at the
// time of the lookup.
struct Lookup {
  // A deleted record is returned as a tombstone. This is empty if the record was never written or
  // its tombstone has expired.
  std::optional<Record> record;
  Revision revision = 0;
};

// Locates an old version of a record in the history table. The table stores a version either under
// its record's key, or under the revision that superseded it (see docs/formats/records.md).
struct OldVersion {
  Revision revision = 0;
  // The revision of the record's next version, under which this version is stored. It is 0 if this
  // version is stored under the record's key instead.
  Revision superseded_by = 0;
};

// A consistent, read-only view of the tables at one moment. Use it from one thread only. Corrupted
// storage is not returned as an error, but stops the node (guarantee P7 in docs/guarantees.md).
//
// A visitor returns false to stop a scan. Its arguments are valid only during the call.
class StateReader {
 public:
  virtual ~StateReader() = default;

  virtual Counters counters() const = 0;

  // --- Records: the latest version of each, including tombstones ---
  virtual std::optional<Record> find_record(std::string_view collection,
                                            std::string_view key) const = 0;
  // scan_records() visits the keys that start with `prefix` and are greater than `after`, in key
  // order. Pass "" as `after` to start at the beginning.
  using RecordVisitor = std::function<bool(std::string_view key, const Record&)>;
  virtual void scan_records(std::string_view collection, std::string_view prefix,
                            std::string_view after, const RecordVisitor& visit) const = 0;

  // scan_history() visits the old versions of one record whose revision is at most `at_most`, from
  // newest to oldest.
  using HistoryVisitor = std::function<bool(const Record&)>;
  virtual void scan_history(std::string_view collection, std::string_view key, Revision at_most,
                            const HistoryVisitor& visit) const = 0;

  // Locates the record's oldest stored version that precedes the version with the revision
  // `before`. `before` must be the revision of one of the record's versions, or 0 to consider all
  // versions. The result has the revision 0 if there is no such version.
  virtual OldVersion oldest_version(std::string_view collection, std::string_view key,
                                    Revision before) const = 0;

  // --- The timeline: recent commits, oldest first ---
  using CommitVisitor = std::function<bool(const Commit&)>;
  virtual void scan_commits(Revision after, const CommitVisitor& visit) const = 0;

  // --- Deduplication: outcomes by idempotency key ---
  virtual std::optional<Operation> find_operation(std::string_view operation) const = 0;

  // --- Collections, in name order ---
  virtual std::optional<Collection> find_collection(std::string_view name) const = 0;
  using CollectionVisitor = std::function<bool(std::string_view name, const Collection&)>;
  virtual void scan_collections(const CollectionVisitor& visit) const = 0;

  // `position` is the key of a balance. It holds the dimension values, as position_of() in
  // ledger.hpp encodes them.
  virtual std::optional<Balance> find_balance(std::string_view collection,
                                              std::string_view position) const = 0;
  using BalanceVisitor = std::function<bool(std::string_view position, const Balance&)>;
  virtual void scan_balances(std::string_view collection, std::string_view prefix,
                             std::string_view after, const BalanceVisitor& visit) const = 0;

  // --- Indexes ---
  //
  // Index rows are sorted by (collection ID, index ID, value, record key). Values use the encoding
  // of index_key.hpp. A scan starts at the first row after (`from`, `after_key`). If `after_key` is
  // "", it includes all rows with the value `from`.
  using IndexVisitor = std::function<bool(std::string_view value, std::string_view key)>;
  virtual void scan_index(std::uint32_t collection, std::uint16_t index, std::string_view from,
                          std::string_view after_key, const IndexVisitor& visit) const = 0;
  // The same scan, which ends at the first value that does not start with `prefix`. A store that
  // knows this end need not step over the recently erased rows beyond it.
  // REQUIRES: `from` starts with `prefix`.
  virtual void scan_index_within(std::uint32_t collection, std::uint16_t index,
                                 std::string_view prefix, std::string_view from,
                                 std::string_view after_key, const IndexVisitor& visit) const {
    scan_index(collection, index, from, after_key,
               [&](std::string_view value, std::string_view key) {
                 return value.starts_with(prefix) && visit(value, key);
               });
  }

  // --- Full scans in key order, used to check for corruption and to compare replicas ---
  virtual void scan_all_records(
      const std::function<bool(std::string_view collection, std::string_view key, const Record&)>&
          visit) const = 0;
  virtual void scan_all_history(
      const std::function<bool(std::string_view collection, std::string_view key, const Record&)>&
          visit) const = 0;
  virtual void scan_all_operations(
      const std::function<bool(std::string_view operation, const Operation&)>& visit) const = 0;
  virtual void scan_all_balances(
      const std::function<bool(std::string_view collection, std::string_view position,
                               const Balance&)>& visit) const = 0;
};

// A write transaction. All its changes, including the counters, become visible and durable
// atomically.
class StateWriter : public StateReader {
 public:
  virtual void set_counters(const Counters& counters) = 0;

  virtual void put_record(std::string_view collection, std::string_view key,
                          const Record& record) = 0;
  virtual void erase_record(std::string_view collection, std::string_view key) = 0;

  // Stores an old version of a record. If `superseded_by` is not 0, the row can be found only
  // through the record's next version. REQUIRES in that case: the next version is stored too, and
  // is removed later than this one.
  virtual void put_history(std::string_view collection, std::string_view key, const Record& record,
                           Revision superseded_by) = 0;
  // Removes an old version and returns it, or returns nullopt if it does not exist.
  virtual std::optional<Record> take_history(std::string_view collection, std::string_view key,
                                             OldVersion version) = 0;

  // REQUIRES: the commit's revision is greater than that of every stored commit.
  virtual void append_commit(const Commit& commit) = 0;
  // Removes and returns the oldest commit, if its stamp is at or before `until_millis`.
  virtual std::optional<Commit> take_commit(std::uint64_t until_millis) = 0;

  virtual void put_operation(std::string_view operation, const Operation& value) = 0;
  virtual void erase_operation(std::string_view operation) = 0;

  virtual void put_collection(std::string_view name, const Collection& collection) = 0;
  virtual void erase_collection(std::string_view name) = 0;

  virtual void put_balance(std::string_view collection, std::string_view position,
                           const Balance& balance) = 0;
  virtual void erase_balance(std::string_view collection, std::string_view position) = 0;

  virtual void put_index_row(std::uint32_t collection, std::uint16_t index, std::string_view value,
                             std::string_view key) = 0;
  virtual void erase_index_row(std::uint32_t collection, std::uint16_t index,
                               std::string_view value, std::string_view key) = 0;
  // Removes up to `most` rows of an index, and returns the number removed.
  virtual std::size_t erase_index_rows(std::uint32_t collection, std::uint16_t index,
                                       std::size_t most) = 0;

  virtual void put_expiry(const Expiry& expiry) = 0;
  // Removes and returns the earliest entry of the expiry queue, if it is due at `now_millis`.
  virtual std::optional<Expiry> take_expiry(std::uint64_t now_millis) = 0;
};

}  // namespace mainstay::record
