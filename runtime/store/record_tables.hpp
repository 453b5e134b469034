// The state machine's tables seen through one LMDB transaction, and through the rows in memory that
// lie over it. Private to runtime/store; the grammar is on top of record_store.cpp. Used by the
// thread of the transaction. Damage and failed writes go to the fatal handler.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/record/state.hpp"
#include "runtime/store/fatal.hpp"
#include "runtime/store/lmdb.hpp"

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

// A row that a transaction writes, and what that does to the state hash.
struct RowChange {
  Table table = Table::records;
  std::string key;
  Hash128 delta{};
};
using RowChanges = std::vector<RowChange>;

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

// The row "counters" of a transaction.
Result<record::Counters> get_counters(const lmdb::Txn& txn, MDB_dbi meta);
Result<void> put_counters(lmdb::Txn& txn, MDB_dbi meta, const record::Counters& counters);

// The reading half, for a reader and a writer alike: `Interface` is StateReader or StateWriter.
template <class Interface>
class TableRows : public Interface {
 public:
  // All must outlive this.
  TableRows(const lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal)
      : txn_{txn}, tables_{tables}, fatal_{fatal} {}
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

  using NamedRecordVisitor =
      std::function<bool(std::string_view, std::string_view, const record::Record&)>;
  using NamedBalanceVisitor =
      std::function<bool(std::string_view, std::string_view, const record::Balance&)>;
  void scan_all_records(const NamedRecordVisitor& visit) const override;
  void scan_all_history(const NamedRecordVisitor& visit) const override;
  void scan_all_operations(
      const std::function<bool(std::string_view, const record::Operation&)>& visit) const override;
  void scan_all_balances(const NamedBalanceVisitor& visit) const override;

  [[noreturn]] void stop(const Error& error) const;
  template <class T>
  T need(Result<T> result) const {
    if (!result) stop(result.error());
    return *std::move(result);
  }

  // The value of the row with this key. Where there is none, its neighbours are whole.
  std::optional<std::string_view> find(Table table, std::string_view key) const;
  // The rows from the key `from` on that start with `prefix`, until `visit` returns false.
  using Row = lmdb::Cursor::Row;
  void scan(Table table, std::string_view from, std::string_view prefix,
            const std::function<bool(const Row&)>& visit) const;

 protected:
  std::optional<Row> first_row(Table table, std::string_view from, std::string_view prefix) const;

  const lmdb::Txn& txn_;
  const RecordTables& tables_;
  const FatalHandler& fatal_;
  const MemoryRows* memory_ = nullptr;
  // By row_key(): the record has no version that is kept by key before this revision. Expiry takes
  // the oldest version again and again, and would otherwise pass all erased ones each time.
  mutable std::map<std::string, record::Revision, std::less<>> history_fronts_;

 private:
  // The last row up to and including `key`, if it starts with `prefix`.
  std::optional<Row> last_row(Table table, std::string_view key, std::string_view prefix) const;
  std::optional<Row> before_gap(Table table, lmdb::Cursor& cursor, const std::optional<Row>& behind,
                                std::string_view key) const;
  // That the row has the key that it was written with.
  void check(Table table, const Row& row) const;
  // The row with this key or the next one, as find() knows it.
  std::optional<Row> first_from(Table table, lmdb::Cursor& cursor, std::string_view key) const;
  // A row that does not is whole: a scan may end there.
  bool begins_with(Table table, const Row& row, std::string_view prefix) const;
  record::Revision history_front(std::string_view collection, std::string_view key) const;
  // Of the versions of a record that are kept by key, the first revision from this one on; 0: none.
  record::Revision first_by_key(std::string_view collection, std::string_view key,
                                record::Revision from) const;
  // Of the record as it is; the greatest there can be where there is none.
  record::Revision newest_revision(std::string_view collection, std::string_view key) const;
  // The version that the one of this revision took the place of, if it is kept in order, or at all.
  std::optional<record::Record> superseded_by(record::Revision revision,
                                              std::string_view collection,
                                              std::string_view key) const;
  std::optional<record::Record> version_before(record::Revision revision,
                                               std::string_view collection,
                                               std::string_view key) const;
  template <class Take>
  void scan_part(Table table, std::string_view collection, std::string_view prefix,
                 std::string_view after, const Take& take) const;

  mutable std::size_t erased_passed_ = 0;  // by scan()
};

using TableReader = TableRows<record::StateReader>;

class TableWriter final : public TableRows<record::StateWriter> {
 public:
  // All references must outlive the writer. This one writes to `target`, the active table of
  // `rows`.
  TableWriter(lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal,
              const MemoryRows& rows, MemoryTable& target);
  // This one writes to the transaction. `counters`: as of its begin.
  TableWriter(lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal,
              const record::Counters& counters)
      : TableRows{txn, tables, fatal}, txn_{txn}, counters_{counters} {}

  // To be called before the rows are published or committed.
  void finish();
  // The collections whose records were written.
  std::set<std::string, std::less<>>& changed() { return changed_; }
  // For mutants (late_rows.hpp).
  void write_late_rows();
  // Puts a row of `records` or `history` in the place of one that was converted; the state hash
  // follows.
  void replace_version(Table table, std::string_view key, const record::Record& record);
  // Moves a row of `history`, if it is kept in order, to its record's key.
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
  // A collection's row changes with every write to it: it is kept here and written once. Nothing:
  // there is no such collection.
  struct KeptCollection {
    std::optional<record::Collection> row;
    bool changed = false;
  };

  // An empty value erases the row. `flags` are for LMDB.
  void put_row(Table table, std::string_view key, std::string_view value, unsigned flags = 0) const;
  void erase_row(Table table, std::string_view key) const { put_row(table, key, {}); }
  std::optional<Row> front_of_queue(Table table);
  void write_collections() const;

  lmdb::Txn& txn_;
  record::Counters counters_;
  MemoryTable* target_ = nullptr;
  std::set<std::string, std::less<>> changed_;
  mutable std::map<std::string, KeptCollection, std::less<>> collections_;
};

}  // namespace mainstay::store
