// Implements TableWriter (record_tables.hpp), which writes the record store's tables. The rows go
// to the memory table `target_`, or directly to the LMDB transaction if `target_` is null. need()
// unwraps a Result, and an error in it stops the node.
//
// The `history` table holds the old versions of records under two kinds of key. A version kept "by
// key" sorts under its record's key and its own revision. A version kept "in order" sorts under the
// revision that replaced it (`superseded_by`). `superseded_by` is 0 for a version kept by key.
#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/late_rows.hpp"
#include "runtime/replication/store/memory_table.hpp"
#include "runtime/replication/store/record_tables.hpp"
#include "runtime/replication/store/scrub.hpp"
#include "runtime/replication/store/sealed_meta.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

using lmdb::Cursor;
using record::Balance;
using record::Collection;
using record::Commit;
using record::Expiry;
using record::Operation;
using record::Record;
using record::Revision;

namespace {

// Parses a row of the expiry queue, whose key has this layout:
//
//   due:u64 ∙ kind:u8 ∙ collection ∙ 00 ∙ key ∙ 00 ∙ revision:u64
Result<Expiry> expiry_of(const Cursor::Row& row) {
  constexpr std::size_t fixed_bytes = 9;
  constexpr std::size_t tail_bytes = 1 + sizeof(Revision);
  const std::size_t split =
      row.key.size() < fixed_bytes ? std::string_view::npos : row.key.find(separator, fixed_bytes);
  if (split == std::string_view::npos || row.key.size() < split + 1 + tail_bytes)
    return fail(
        Errc::corrupt,
        "the record store is corrupted: a row of the internal table 'expiry' has an invalid key");
  TRY(unseal(row.key, row.value));
  const std::size_t key_end = row.key.size() - tail_bytes;
  Expiry expiry;
  expiry.due_millis = get_big(row.key);
  expiry.kind = static_cast<Expiry::Kind>(row.key[8]);
  expiry.collection = row.key.substr(fixed_bytes, split - fixed_bytes);
  expiry.key = row.key.substr(split + 1, key_end - split - 1);
  expiry.revision = get_big(row.key.substr(key_end + 1));
  return expiry;
}

TableKey old_version_key(record::OldVersion version, std::string_view collection,
                         std::string_view key) {
  return version.superseded_by == 0 ? history_key(collection, key, version.revision)
                                    : superseded_key(version.superseded_by, collection, key);
}

}  // namespace

TableWriter::TableWriter(lmdb::Txn& txn, const RecordTables& tables, const FatalHandler& fatal,
                         const MemoryRows& rows, MemoryTable& target)
    : TableRows{txn, tables, fatal}, txn_{txn}, counters_{rows.counters}, target_{&target} {
  overlay(rows);
}

void TableWriter::finish() {
  write_collections();
  collections_.clear();
}

// Writes the rows that a mutant (a bug that tests inject) has delayed. A normal build has none.
void TableWriter::write_late_rows() {
  const LateRows late = std::exchange(late_rows(tables_), {});
  for (const auto& [id, operation] : late.operations)
    put_row(Table::operations, id, wire::encode(operation, id));
  for (const Commit& commit : late.commits) {
    const TableKey key = commit_key(commit.revision);
    put_row(Table::commits, key.view(), wire::encode(commit, key.view()));
  }
}

// --- rows ---

void TableWriter::put_row(Table table, std::string_view key, std::string_view value,
                          unsigned flags) const {
  if (target_ != nullptr) return target_->put(table, key, value);
  const MDB_dbi handle = tables_.of(table);
  // The key to erase is copied, because it may point into the page that LMDB changes.
  const auto written =
      value.empty() ? txn_.erase(handle, std::string{key}) : txn_.put(handle, key, value, flags);
  if (!written) stop(written.error());
}

// Returns the first row of a table that is consumed as a queue. The memory table remembers that
// row's key, so that the next call need not skip the erased rows again.
std::optional<Cursor::Row> TableWriter::front_of_queue(Table table) {
  if (target_ == nullptr) return first_row(table, {}, {});
  constexpr std::string_view after_all_keys = "\xff\xff\xff\xff\xff\xff\xff\xff\xff";
  const auto row = first_row(table, target_->front(table), {});
  target_->front(table) = row ? row->key : after_all_keys;
  return row;
}

// --- records and their history ---

void TableWriter::put_record(std::string_view collection, std::string_view key,
                             const Record& record) {
  const TableKey table_key = row_key(collection, key);
  put_row(Table::records, table_key.view(), wire::encode(record, table_key.view()));
  if (!changed_.contains(collection)) changed_.emplace(collection);
}

void TableWriter::replace_version(Table table, std::string_view key, const Record& record) {
  const std::string row = wire::encode(record, key);
  const std::string_view before = find(table, key).value();
  counters_.hash = add(subtract(counters_.hash, need(hash_of_row(table, key, before))),
                       need(hash_of_row(table, key, row)));
  put_row(table, key, row);
}

void TableWriter::erase_record(std::string_view collection, std::string_view key) {
  const TableKey table_key = row_key(collection, key);
  erase_row(Table::records, table_key.view());
}

void TableWriter::put_history(std::string_view collection, std::string_view key,
                              const Record& record, Revision superseded_by) {
  const TableKey table_key = old_version_key({record.revision, superseded_by}, collection, key);
  put_row(Table::history, table_key.view(), wire::encode(record, table_key.view()));
  if (superseded_by != 0) return;
  // `history_fronts_` caches, for each record, a lower bound for the revisions of the old versions
  // that are stored under the record's key. The bound is lowered if the added version is older.
  const auto front = history_fronts_.find(row_key(collection, key).view());
  if (front != history_fronts_.end()) front->second = std::min(front->second, record.revision);
}

// If this history row is stored under the revision that replaced the version, moves it so that it
// is stored under the record's key and the version's own revision.
void TableWriter::keep_by_key(std::string_view key, const Record& record) {
  const auto name = HistoryKey::of(key);
  if (!name || !name->in_order) return;
  erase_row(Table::history, key);
  Record moved = record;
  // Earlier releases store an old version without its author. The author is dropped here, so that
  // this node's row equals that of a replica that runs such a release.
  moved.author = {};
  put_history(name->collection, name->key, moved, 0);
}

std::optional<Record> TableWriter::take_history(std::string_view collection, std::string_view key,
                                                record::OldVersion version) {
  const TableKey table_key = old_version_key(version, collection, key);
  const auto row = find(Table::history, table_key.view());
  if (!row) return std::nullopt;
  std::optional<Record> record = need(wire::decode_record(*row, table_key.view()));
  erase_row(Table::history, table_key.view());
  return record;
}

// --- the commits table ---

void TableWriter::append_commit(const Commit& commit) {
  if (MUTANT(timeline_outside_transaction)) {
    late_rows(tables_).commits.push_back(commit);
    return;
  }
  const TableKey key = commit_key(commit.revision);
  put_row(Table::commits, key.view(), wire::encode(commit, key.view()), MDB_APPEND);
}

// Removes and returns the oldest commit, unless its time is after `until_millis`.
std::optional<Commit> TableWriter::take_commit(std::uint64_t until_millis) {
  const auto row = front_of_queue(Table::commits);
  if (!row) return std::nullopt;
  Commit commit = need(wire::decode_commit(row->value, row->key));
  if (commit.stamp.millis > until_millis) return std::nullopt;
  erase_row(Table::commits, row->key);
  return commit;
}

// --- operations ---

std::optional<Operation> TableWriter::find_operation(std::string_view operation) const {
  if (MUTANT(dedup_outside_transaction)) {
    const auto& late = late_rows(tables_).operations;
    if (const auto at = late.find(operation); at != late.end()) return at->second;
  }
  return TableRows::find_operation(operation);
}

void TableWriter::put_operation(std::string_view operation, const Operation& value) {
  if (MUTANT(dedup_outside_transaction))
    late_rows(tables_).operations.insert_or_assign(std::string{operation}, value);
  else
    put_row(Table::operations, operation, wire::encode(value, operation));
}

void TableWriter::erase_operation(std::string_view operation) {
  erase_row(Table::operations, operation);
}

// --- collections ---

// A collection's row changes with every write to the collection. `collections_` therefore caches
// these rows, and write_collections() writes the changed ones once.
std::optional<Collection> TableWriter::find_collection(std::string_view name) const {
  auto kept = collections_.find(name);
  if (kept == collections_.end())
    kept = collections_
               .emplace(std::string{name}, KeptCollection{TableRows::find_collection(name), false})
               .first;
  return kept->second.row;
}

void TableWriter::scan_collections(const CollectionVisitor& visit) const {
  write_collections();
  TableRows::scan_collections(visit);
}

void TableWriter::put_collection(std::string_view name, const Collection& collection) {
  const auto kept = collections_.find(name);
  if (kept != collections_.end())
    kept->second = {collection, true};
  else
    collections_.emplace(std::string{name}, KeptCollection{collection, true});
}

void TableWriter::erase_collection(std::string_view name) {
  collections_.insert_or_assign(std::string{name}, KeptCollection{std::nullopt, true});
}

void TableWriter::write_collections() const {
  for (auto& [name, kept] : collections_) {
    if (!kept.changed) continue;
    put_row(Table::collections, name, kept.row ? wire::encode(*kept.row, name) : std::string{});
    kept.changed = false;
  }
}

// --- balances ---

void TableWriter::put_balance(std::string_view collection, std::string_view position,
                              const Balance& balance) {
  const TableKey table_key = row_key(collection, position);
  put_row(Table::balances, table_key.view(), wire::encode(balance, table_key.view()));
}

void TableWriter::erase_balance(std::string_view collection, std::string_view position) {
  erase_row(Table::balances, row_key(collection, position).view());
}

// --- indexes ---

void TableWriter::put_index_row(std::uint32_t collection, std::uint16_t index,
                                std::string_view value, std::string_view key) {
  const TableKey table_key = index_row_key(collection, index, value, key);
  put_row(Table::index, table_key.view(), seal(table_key.view(), {}));
}

void TableWriter::erase_index_row(std::uint32_t collection, std::uint16_t index,
                                  std::string_view value, std::string_view key) {
  erase_row(Table::index, index_row_key(collection, index, value, key).view());
}

std::size_t TableWriter::erase_index_rows(std::uint32_t collection, std::uint16_t index,
                                          std::size_t most) {
  const TableKey all = index_prefix(collection, index);
  std::vector<std::string> keys;
  scan(Table::index, all.view(), all.view(), [&](const Row& row) {
    if (keys.size() == most) return false;
    need(unseal(row.key, row.value));
    keys.emplace_back(row.key);
    return true;
  });
  for (const std::string& key : keys) erase_row(Table::index, key);
  return keys.size();
}

// --- the expiry queue ---

void TableWriter::put_expiry(const Expiry& expiry) {
  const TableKey table_key = expiry_key(expiry);
  put_row(Table::expiry, table_key.view(), seal(table_key.view(), {}));
}

// Removes and returns the earliest entry of the expiry queue, if it is due.
std::optional<Expiry> TableWriter::take_expiry(std::uint64_t now_millis) {
  const auto row = front_of_queue(Table::expiry);
  if (!row) return std::nullopt;
  Expiry expiry = need(expiry_of(*row));
  if (expiry.due_millis > now_millis) return std::nullopt;
  erase_row(Table::expiry, row->key);
  return expiry;
}

}  // namespace mainstay::store
