// Reads and writes the state machine's tables through one LMDB transaction, overlaid with the newer
// rows in memory (MemoryRows). TableReader and TableWriter implement record::StateReader and
// record::StateWriter, the interfaces through which the state machine accesses its data. The top of
// record_store.cpp describes the tables. This header is private to runtime/replication/store. Only
// the transaction's thread may use these classes. They report corruption and failed writes to the
// fatal handler.
//
// The `history` table stores an old version of a record under one of two kinds of key. A version
// kept "by key" sorts under the record's key and its own revision. A version kept "in order" sorts
// under the revision of the version that replaced it. For example, the record K was written at the
// revisions 5, 8 and 12:
//
//   revision 12   the current version, in `records`
//   revision 8    kept in order, under (12, K)
//   revision 5    kept by key, under (K, 5)
//
// Version 5 can be found directly, but version 8 only with the revision of version 12. A record's
// history is therefore read backwards, from its current version or from a version kept by key.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/record/state.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/lmdb.hpp"

namespace mainstay::store {

class MemoryTable;
struct MemoryRows;

enum class Table : std::uint8_t {
  records,
  history,
  commits,
  operations,
  collections,
  balances,
  index,
  expiry
};

// A row that a transaction writes, and the resulting change of the state hash.
struct RowChange {
  Table table = Table::records;
  std::string key;
  Hash128 delta{};
};
using RowChanges = std::vector<RowChange>;

// The LMDB handles of the tables.
struct RecordTables {
  MDB_dbi records = 0;
  MDB_dbi history = 0;
  MDB_dbi commits = 0;
  MDB_dbi operations = 0;
  MDB_dbi collections = 0;
  MDB_dbi balances = 0;
  MDB_dbi index = 0;
  MDB_dbi expiry = 0;
  MDB_dbi meta = 0;

  static constexpr unsigned count = 9;
  MDB_dbi of(Table table) const;
  static Result<RecordTables> open(lmdb::Txn& txn, unsigned flags);
};

// Reads the row "counters" of the `meta` table.
Result<record::Counters> get_counters(const lmdb::Txn& txn, MDB_dbi meta);
Result<void> put_counters(lmdb::Txn& txn, MDB_dbi meta, const record::Counters& counters);

// Implements the read methods for both readers and writers. `Interface` is StateReader or
// StateWriter.
template <class Interface>
class TableRows : public Interface {
 public:
  // All arguments must outlive this object.
  TableRows(const lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal)
      : txn_{txn}, tables_{tables}, fatal_{fatal} {}
  // Adds the in-memory rows, which take precedence over LMDB. `memory` must outlive this object.
  void overlay(const MemoryRows& memory) { memory_ = &memory; }

  record::Counters counters() const override;
  std::optional<record::Record> find_record(std::string_view collection,
                                            std::string_view key) const override;
  void scan_records(std::string_view collection, std::string_view prefix, std::string_view after,
                    const record::StateReader::RecordVisitor& visit) const override;
  void scan_history(std::string_view collection, std::string_view key, record::Revision at_most,
                    const record::StateReader::HistoryVisitor& visit) const override;
  record::OldVersion oldest_version(std::string_view collection, std::string_view key,
                                    record::Revision before) const override;
  void scan_commits(record::Revision after,
                    const record::StateReader::CommitVisitor& visit) const override;
  std::optional<record::Operation> find_operation(std::string_view operation) const override;
  std::optional<record::Collection> find_collection(std::string_view name) const override;
  void scan_collections(const record::StateReader::CollectionVisitor& visit) const override;
  std::optional<record::Balance> find_balance(std::string_view collection,
                                              std::string_view position) const override;
  void scan_balances(std::string_view collection, std::string_view prefix, std::string_view after,
                     const record::StateReader::BalanceVisitor& visit) const override;
  void scan_index(std::uint32_t collection, std::uint16_t index, std::string_view from,
                  std::string_view after_key,
                  const record::StateReader::IndexVisitor& visit) const override;
  void scan_index_within(std::uint32_t collection, std::uint16_t index, std::string_view prefix,
                         std::string_view from, std::string_view after_key,
                         const record::StateReader::IndexVisitor& visit) const override;

  using NamedRecordVisitor =
      std::function<bool(std::string_view, std::string_view, const record::Record&)>;
  using NamedBalanceVisitor =
      std::function<bool(std::string_view, std::string_view, const record::Balance&)>;
  void scan_all_records(const NamedRecordVisitor& visit) const override;
  void scan_all_history(const NamedRecordVisitor& visit) const override;
  void scan_all_operations(
      const std::function<bool(std::string_view, const record::Operation&)>& visit) const override;
  void scan_all_balances(const NamedBalanceVisitor& visit) const override;

  // stop() calls the fatal handler. need() returns the value of a result, or stops if it is an
  // error.
  [[noreturn]] void stop(const Error& error) const;
  template <class T>
  T need(Result<T> result) const {
    if (!result) stop(result.error());
    return *std::move(result);
  }

  // Returns the value of the row with this key. If there is no such row, the neighbouring rows are
  // verified, to rule out that the key was corrupted.
  std::optional<std::string_view> find(Table table, std::string_view key) const;
  // scan() visits the rows that start with `prefix`, beginning at the key `from`, until `visit`
  // returns false.
  using Row = lmdb::Cursor::Row;
  void scan(Table table, std::string_view from, std::string_view prefix,
            const std::function<bool(const Row&)>& visit) const;

 protected:
  std::optional<Row> first_row(Table table, std::string_view from, std::string_view prefix) const;

  const lmdb::Txn& txn_;
  const RecordTables& tables_;
  const FatalHandler& fatal_;
  const MemoryRows* memory_ = nullptr;
  // A cache of lower bounds for searches in the `history` table. For a record's key, it holds a
  // revision below which the record has no old version stored under that key. Expiry repeatedly
  // removes the oldest version. Without this bound, each search would have to step over all
  // versions erased so far.
  mutable std::map<std::string, record::Revision, std::less<>> history_fronts_;

 private:
  // Returns the last row up to and including `key`, if it starts with `prefix`.
  std::optional<Row> last_row(Table table, std::string_view key, std::string_view prefix) const;
  // Verifies that a search which missed `key` was not misled by a corrupted key. `after_gap` is the
  // row that the search found instead. Returns the row before `key`.
  std::optional<Row> before_gap(Table table, lmdb::Cursor& cursor,
                                const std::optional<Row>& after_gap, std::string_view key) const;
  // Verifies with the row's checksum that its key is not corrupted.
  void check(Table table, const Row& row) const;
  // Returns the row with this key, or the next row. Verifies the neighbours of a missing key, as
  // find() does.
  std::optional<Row> first_from(Table table, lmdb::Cursor& cursor, std::string_view key) const;
  // Returns true if the row's key starts with `prefix`. If it does not, the row's checksum is
  // verified, so that a corrupted key cannot end a scan early.
  bool begins_with(Table table, const Row& row, std::string_view prefix) const;
  // Returns a cached lower bound for the revisions of the record's old versions that are stored
  // under its key (`history_fronts_`), or 0 if none is cached.
  record::Revision history_front(std::string_view collection, std::string_view key) const;
  // Returns the lowest revision >= `from` among the record's old versions that the `history` table
  // stores under the record's key, or 0 if there is none.
  record::Revision first_by_key(std::string_view collection, std::string_view key,
                                record::Revision from) const;
  // Returns the record's current revision, or UINT64_MAX if the record does not exist.
  record::Revision newest_revision(std::string_view collection, std::string_view key) const;
  // Both functions return the version that was replaced at `revision`. superseded_by() finds it
  // only if its history row is stored under `revision`. version_before() also finds a row that is
  // stored under the record's key.
  std::optional<record::Record> superseded_by(record::Revision revision,
                                              std::string_view collection,
                                              std::string_view key) const;
  std::optional<record::Record> version_before(record::Revision revision,
                                               std::string_view collection,
                                               std::string_view key) const;
  // Scans the rows of one collection whose keys start with `prefix` and sort after `after`.
  template <class Take>
  void scan_part(Table table, std::string_view collection, std::string_view prefix,
                 std::string_view after, const Take& take) const;

  mutable std::size_t erased_passed_ = 0;  // The number of erased rows that scan() has skipped.
};

using TableReader = TableRows<record::StateReader>;

class TableWriter final : public TableRows<record::StateWriter> {
 public:
  // Creates a writer that writes to `target`, which is the active table of `rows`. All references
  // must outlive the writer.
  TableWriter(lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal,
              const MemoryRows& rows, MemoryTable& target);
  // Creates a writer that writes directly to the transaction. `counters` are the counters at the
  // start of that transaction.
  TableWriter(lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal,
              const record::Counters& counters)
      : TableRows{txn, tables, fatal}, txn_{txn}, counters_{counters} {}

  // Writes the cached collection rows. Call it before the rows are published or committed.
  void finish();
  // Returns the collections whose records were written.
  std::set<std::string, std::less<>>& changed() { return changed_; }
  // Writes the rows that a bug injected by tests has delayed (late_rows.hpp).
  void write_late_rows();
  // Replaces a row of `records` or `history` with its converted form, and updates the state hash.
  void replace_version(Table table, std::string_view key, const record::Record& record);
  // If this row of `history` is stored under the revision that replaced the version, moves it so
  // that it is stored under the record's key and the version's own revision.
  void keep_by_key(std::string_view key, const record::Record& record);

  record::Counters counters() const override { return counters_; }
  std::optional<record::Operation> find_operation(std::string_view operation) const override;
  std::optional<record::Collection> find_collection(std::string_view name) const override;
  void scan_collections(const CollectionVisitor& visit) const override;

  void set_counters(const record::Counters& counters) override { counters_ = counters; }
  void put_record(std::string_view collection, std::string_view key,
                  const record::Record& record) override;
  void erase_record(std::string_view collection, std::string_view key) override;
  void put_history(std::string_view collection, std::string_view key, const record::Record& record,
                   record::Revision superseded_by) override;
  std::optional<record::Record> take_history(std::string_view collection, std::string_view key,
                                             record::OldVersion version) override;
  void append_commit(const record::Commit& commit) override;
  std::optional<record::Commit> take_commit(std::uint64_t until_millis) override;
  void put_operation(std::string_view operation, const record::Operation& value) override;
  void erase_operation(std::string_view operation) override;
  void put_collection(std::string_view name, const record::Collection& collection) override;
  void erase_collection(std::string_view name) override;
  void put_balance(std::string_view collection, std::string_view position,
                   const record::Balance& balance) override;
  void erase_balance(std::string_view collection, std::string_view position) override;
  void put_index_row(std::uint32_t collection, std::uint16_t index, std::string_view value,
                     std::string_view key) override;
  void erase_index_row(std::uint32_t collection, std::uint16_t index, std::string_view value,
                       std::string_view key) override;
  std::size_t erase_index_rows(std::uint32_t collection, std::uint16_t index,
                               std::size_t most) override;
  void put_expiry(const record::Expiry& expiry) override;
  std::optional<record::Expiry> take_expiry(std::uint64_t now_millis) override;

 private:
  // A cached row of the `collections` table. That row changes with every write to the collection,
  // so it is cached here and written once. An empty `row` means that the collection does not exist.
  struct KeptCollection {
    std::optional<record::Collection> row;
    bool changed = false;
  };

  // An empty value erases the row. `flags` are for LMDB.
  void put_row(Table table, std::string_view key, std::string_view value, unsigned flags = 0) const;
  void erase_row(Table table, std::string_view key) const { put_row(table, key, {}); }
  // Returns the first row of a table that is consumed from the front (`commits` or `expiry`).
  std::optional<Row> front_of_queue(Table table);
  void write_collections() const;

  lmdb::Txn& txn_;
  record::Counters counters_;
  MemoryTable* target_ = nullptr;
  std::set<std::string, std::less<>> changed_;
  mutable std::map<std::string, KeptCollection, std::less<>> collections_;
};

}  // namespace mainstay::store
