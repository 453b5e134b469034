// The read methods of TableRows are built on three searches that combine LMDB with the rows in
// memory: find() for one key, scan() forwards and last_row() backwards. The functions in
// table_keys.hpp, such as row_key(), build the keys. The wire::decode_…() functions parse a value
// and verify its checksum, which also covers the row's key.
#include "runtime/replication/store/record_tables.hpp"

#include <array>

#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/memory_table.hpp"
#include "runtime/replication/store/sealed_meta.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/replication/wire/seal.hpp"

namespace mainstay::store {

using lmdb::Cursor;
using lmdb::Txn;
using record::Balance;
using record::Collection;
using record::Counters;
using record::Operation;
using record::Record;
using record::Revision;

namespace {

// The LMDB names of the tables, in the order of the enum Table.
constexpr std::array<const char*, 8> table_names{"records",     "history",  "commits", "operations",
                                                 "collections", "balances", "index",   "expiry"};

Error damaged_key(Table table) {
  return Error{Errc::corrupt, std::string{"a row of the internal table '"} +
                                  table_names.at(static_cast<std::size_t>(table)) +
                                  "' has a corrupted key"};
}

// The parts of a key of the form "collection ∙ 0x00 ∙ rest". split_key() returns nullopt for a key
// of another form.
struct Split {
  std::string_view collection;
  std::string_view rest;
};
std::optional<Split> split_key(std::string_view key) {
  const std::size_t at = key.find(separator);
  if (at == std::string_view::npos) return std::nullopt;
  return Split{key.substr(0, at), key.substr(at + 1)};
}

}  // namespace

Result<RecordTables> RecordTables::open(Txn& txn, unsigned flags) {
  RecordTables tables;
  MDB_dbi* const all[] = {&tables.records,    &tables.history,     &tables.commits,
                          &tables.operations, &tables.collections, &tables.balances,
                          &tables.index,      &tables.expiry};
  for (std::size_t i = 0; i < table_names.size(); ++i) {
    TRY_ASSIGN(*all[i], txn.open_table(table_names[i], flags));
  }
  TRY_ASSIGN(tables.meta, txn.open_table("meta", flags));
  return tables;
}

MDB_dbi RecordTables::of(Table table) const {
  switch (table) {
    case Table::records:
      return records;
    case Table::history:
      return history;
    case Table::commits:
      return commits;
    case Table::operations:
      return operations;
    case Table::collections:
      return collections;
    case Table::balances:
      return balances;
    case Table::index:
      return index;
    case Table::expiry:
      return expiry;
  }
  UNREACHABLE();
}

Result<Counters> get_counters(const Txn& txn, MDB_dbi meta) {
  TRY_ASSIGN(const std::string_view body, get_meta(txn, meta, "counters"));
  return wire::decode_counters(body);
}

Result<void> put_counters(Txn& txn, MDB_dbi meta, const Counters& counters) {
  return put_meta(txn, meta, "counters", wire::encode(counters));
}

template <class I>
void TableRows<I>::stop(const Error& error) const {
  fatal_(error);
  UNREACHABLE();
}

template <class I>
Counters TableRows<I>::counters() const {
  return memory_ != nullptr ? memory_->counters : need(get_counters(txn_, tables_.meta));
}

// --- detecting corrupted keys when a search finds nothing ---

// Verifies that `key` is really absent, and returns the row before the gap where it would be.
// `after_gap` is the row after the gap, which the cursor found instead of `key`.
//
// LMDB finds a key by comparing it with other keys, so a key that was corrupted on disk can make a
// search miss that row and others. In that case, either the corrupted key is next to the position
// where the search ends, or the keys at that position are out of order.
template <class I>
std::optional<Cursor::Row> TableRows<I>::before_gap(Table table, Cursor& cursor,
                                                    const std::optional<Cursor::Row>& after_gap,
                                                    std::string_view key) const {
  const auto before = need(after_gap ? cursor.previous() : cursor.last());
  if ((after_gap && after_gap->key <= key) || (before && before->key >= key))
    stop(damaged_key(table));
  if (after_gap) check(table, *after_gap);
  if (before) check(table, *before);
  return before;
}

template <class I>
void TableRows<I>::check(Table table, const Cursor::Row& row) const {
  // Every value has a checksum that covers its key. In these two tables, the value is only that
  // checksum.
  const bool is_key_alone = table == Table::index || table == Table::expiry;
  const bool is_whole =
      is_key_alone ? unseal(row.key, row.value).has_value() : wire::is_tied(row.value, row.key);
  if (!is_whole) stop(damaged_key(table));
}

template <class I>
std::optional<std::string_view> TableRows<I>::find(Table table, std::string_view key) const {
  if (const auto value = memory_ != nullptr ? memory_->find(table, key) : std::nullopt)
    return value->empty() ? std::nullopt : value;
  Cursor cursor = need(Cursor::open(txn_, tables_.of(table)));
  const auto row = need(cursor.at_or_after(key));
  if (row && row->key == key) return row->value;
  before_gap(table, cursor, row, key);
  return std::nullopt;
}

template <class I>
std::optional<Cursor::Row> TableRows<I>::first_from(Table table, Cursor& cursor,
                                                    std::string_view key) const {
  const auto row = need(cursor.at_or_after(key));
  if (row && row->key == key) return row;
  const auto before = before_gap(table, cursor, row, key);
  if (!row) return std::nullopt;
  // before_gap() has moved the cursor back, so move it to `row` again.
  return need(before ? cursor.next() : cursor.first());
}

template <class I>
bool TableRows<I>::begins_with(Table table, const Cursor::Row& row, std::string_view prefix) const {
  if (row.key.starts_with(prefix)) return true;
  check(table, row);
  return false;
}

// --- LMDB and memory together ---

// Merges the rows of LMDB (`stored`) with the rows in memory (`recent`). An empty value in memory
// means that the row was erased. A row from LMDB is verified before a row from memory replaces it
// or is visited ahead of it. If its key were corrupted, it could really be another row, which the
// scan would then omit.
template <class I>
void TableRows<I>::scan(Table table, std::string_view from, std::string_view prefix,
                        const std::function<bool(const Row&)>& visit) const {
  Cursor cursor = need(Cursor::open(txn_, tables_.of(table)));
  auto stored = from.empty() ? need(cursor.first()) : first_from(table, cursor, from);
  MemoryCursor memory{memory_, table, from, prefix};
  for (auto recent = memory.next();; recent = memory.next()) {
    // Visit the LMDB rows that sort before the next row in memory.
    for (; stored && (!recent || stored->key < recent->key); stored = need(cursor.next()))
      if (!begins_with(table, *stored, prefix) || !visit(*stored)) return;
    if (!recent) return;
    if (recent->value.empty() && MUTANT(scan_shows_erased_rows)) continue;
    if (stored) check(table, *stored);
    if (recent->value.empty())
      ++erased_passed_;
    else if (!visit(*recent))
      return;
    // The row in memory hides the LMDB row with the same key.
    if (stored && stored->key == recent->key) stored = need(cursor.next());
  }
}

template <class I>
std::optional<Cursor::Row> TableRows<I>::first_row(Table table, std::string_view from,
                                                   std::string_view prefix) const {
  std::optional<Row> first;
  scan(table, from, prefix, [&first](const Row& row) {
    first = row;
    return false;
  });
  return first;
}

template <class I>
std::optional<Cursor::Row> TableRows<I>::last_row(Table table, std::string_view key,
                                                  std::string_view prefix) const {
  Cursor cursor = need(Cursor::open(txn_, tables_.of(table)));
  auto stored = need(cursor.at_or_after(key));
  if (!stored || stored->key != key) stored = before_gap(table, cursor, stored, key);
  std::optional<Row> recent;
  // Appending a zero byte makes the search include `key` itself.
  if (memory_ != nullptr) recent = memory_->last_before(table, std::string{key} + '\0', prefix);
  // Step backwards while the row in memory is the later one, skipping rows that it marks as erased.
  while (recent && (!stored || stored->key <= recent->key)) {
    if (stored) check(table, *stored);
    if (!recent->value.empty()) return recent;
    if (stored && stored->key == recent->key) stored = need(cursor.previous());
    recent = memory_->last_before(table, recent->key, prefix);
  }
  return stored && begins_with(table, *stored, prefix) ? stored : std::nullopt;
}

// --- single rows ---

template <class I>
std::optional<Record> TableRows<I>::find_record(std::string_view collection,
                                                std::string_view key) const {
  const TableKey table_key = row_key(collection, key);
  const auto row = find(Table::records, table_key.view());
  if (!row) return std::nullopt;
  return need(wire::decode_record(*row, table_key.view()));
}

template <class I>
std::optional<Operation> TableRows<I>::find_operation(std::string_view operation) const {
  if (operation.empty() || operation.size() > limits::lmdb_key_bytes_max) return std::nullopt;
  const auto row = find(Table::operations, operation);
  if (!row) return std::nullopt;
  return need(wire::decode_operation(*row, operation));
}

template <class I>
std::optional<Collection> TableRows<I>::find_collection(std::string_view name) const {
  if (name.empty() || name.size() > limits::lmdb_key_bytes_max) return std::nullopt;
  const auto row = find(Table::collections, name);
  if (!row) return std::nullopt;
  return need(wire::decode_collection(*row, name));
}

template <class I>
std::optional<Balance> TableRows<I>::find_balance(std::string_view collection,
                                                  std::string_view position) const {
  const TableKey table_key = row_key(collection, position);
  const auto row = find(Table::balances, table_key.view());
  if (!row) return std::nullopt;
  return need(wire::decode_balance(*row, table_key.view()));
}

// --- parts of a table ---

// Scans the rows of one collection whose keys start with `prefix` and sort after `after`. `take`
// receives each row and its key without the collection name.
template <class I>
template <class Take>
void TableRows<I>::scan_part(Table table, std::string_view collection, std::string_view prefix,
                             std::string_view after, const Take& take) const {
  const TableKey all = row_key(collection, prefix);
  const TableKey from = row_key(collection, std::max(prefix, after));
  const std::size_t rest_at = collection.size() + 1;
  scan(table, from.view(), all.view(), [&](const Row& row) {
    const std::string_view rest = row.key.substr(rest_at);
    // Skip the row `after` itself. Returning true continues the scan.
    return (!after.empty() && rest == after) || take(row, rest);
  });
}

template <class I>
void TableRows<I>::scan_records(std::string_view collection, std::string_view prefix,
                                std::string_view after,
                                const record::StateReader::RecordVisitor& visit) const {
  scan_part(Table::records, collection, prefix, after,
            [&](const Cursor::Row& row, std::string_view key) {
              return visit(key, need(wire::decode_record(row.value, row.key)));
            });
}

template <class I>
void TableRows<I>::scan_balances(std::string_view collection, std::string_view prefix,
                                 std::string_view after,
                                 const record::StateReader::BalanceVisitor& visit) const {
  scan_part(Table::balances, collection, prefix, after,
            [&](const Cursor::Row& row, std::string_view position) {
              return visit(position, need(wire::decode_balance(row.value, row.key)));
            });
}

template <class I>
void TableRows<I>::scan_commits(Revision after,
                                const record::StateReader::CommitVisitor& visit) const {
  if (after == UINT64_MAX) return;
  scan(Table::commits, commit_key(after + 1).view(), {},
       [&](const Row& row) { return visit(need(wire::decode_commit(row.value, row.key))); });
}

template <class I>
void TableRows<I>::scan_collections(const record::StateReader::CollectionVisitor& visit) const {
  scan(Table::collections, {}, {}, [&](const Row& row) {
    return visit(row.key, need(wire::decode_collection(row.value, row.key)));
  });
}

template <class I>
void TableRows<I>::scan_index(std::uint32_t collection, std::uint16_t index, std::string_view from,
                              std::string_view after_key,
                              const record::StateReader::IndexVisitor& visit) const {
  scan_index_within(collection, index, "", from, after_key, visit);
}

template <class I>
void TableRows<I>::scan_index_within(std::uint32_t collection, std::uint16_t index,
                                     std::string_view prefix, std::string_view from,
                                     std::string_view after_key,
                                     const record::StateReader::IndexVisitor& visit) const {
  TableKey all = index_prefix(collection, index);
  const std::size_t value_at = all.view().size();
  all.text(prefix);
  const TableKey first = index_row_key(collection, index, from, after_key);
  scan(Table::index, first.view(), all.view(), [&](const Row& row) {
    const auto split = split_key(row.key.substr(value_at));
    if (!split) stop(damaged_key(Table::index));
    need(unseal(row.key, row.value));
    // Skip the row at which the previous scan ended. Here the two parts of `split` are the indexed
    // value and the record's key.
    return (!after_key.empty() && row.key == first.view()) || visit(split->collection, split->rest);
  });
}

// --- the history of a record ---

template <class I>
Revision TableRows<I>::history_front(std::string_view collection, std::string_view key) const {
  if (history_fronts_.empty()) return 0;
  const auto known = history_fronts_.find(row_key(collection, key).view());
  return known == history_fronts_.end() ? 0 : known->second;
}

template <class I>
Revision TableRows<I>::first_by_key(std::string_view collection, std::string_view key,
                                    Revision from) const {
  const TableKey first =
      history_key(collection, key, std::max(from, history_front(collection, key)));
  // `own` is the history key without its revision. It is the prefix of all old versions that are
  // stored under this record's key.
  const std::string_view own = first.view().substr(0, first.view().size() - sizeof(Revision));
  const auto row = first_row(Table::history, first.view(), own);
  if (!row) return 0;
  check(Table::history, *row);
  return row->key.size() == first.view().size() ? get_big(row->key.substr(own.size())) : 0;
}

template <class I>
Revision TableRows<I>::newest_revision(std::string_view collection, std::string_view key) const {
  const auto newest = find_record(collection, key);
  return newest ? newest->revision : UINT64_MAX;
}

template <class I>
std::optional<Record> TableRows<I>::superseded_by(Revision revision, std::string_view collection,
                                                  std::string_view key) const {
  const TableKey table_key = superseded_key(revision, collection, key);
  const auto row = find(Table::history, table_key.view());
  if (!row) return std::nullopt;
  return need(wire::decode_record(*row, table_key.view()));
}

template <class I>
std::optional<Record> TableRows<I>::version_before(Revision revision, std::string_view collection,
                                                   std::string_view key) const {
  if (auto in_order = superseded_by(revision, collection, key)) return in_order;
  if (revision <= history_front(collection, key)) return std::nullopt;
  // Otherwise, take the latest old version below `revision` that is stored under the record's key.
  // `own` is the key prefix that all such versions share.
  const TableKey wanted = history_key(collection, key, revision - 1);
  const std::string_view own = wanted.view().substr(0, wanted.view().size() - sizeof(Revision));
  const auto row = last_row(Table::history, wanted.view(), own);
  if (!row) return std::nullopt;
  return need(wire::decode_record(row->value, row->key));
}

// Visits the record's old versions up to the revision `at_most`, newest first. Some versions can be
// found only through the revision that replaced them, so the scan needs a later version to start
// from. That is the first version after `at_most` that is stored under the record's key, or else
// the current version. The revision of each version then leads to the version before it.
template <class I>
void TableRows<I>::scan_history(std::string_view collection, std::string_view key, Revision at_most,
                                const record::StateReader::HistoryVisitor& visit) const {
  Revision later = at_most == UINT64_MAX ? 0 : first_by_key(collection, key, at_most + 1);
  if (later == 0) later = newest_revision(collection, key);
  while (const auto version = version_before(later, collection, key)) {
    if (version->revision <= at_most && !visit(*version)) return;
    later = version->revision;
  }
}

// Returns the location of the record's oldest version. If `before` is not 0, only versions below
// that revision count. The search starts at the oldest version that is stored under the record's
// key. If there is none, it starts at `before`, or else at the current version. It then steps back
// through the versions that are stored under the revision that replaced them, until no older one
// exists.
template <class I>
record::OldVersion TableRows<I>::oldest_version(std::string_view collection, std::string_view key,
                                                Revision before) const {
  const std::size_t passed = erased_passed_;
  record::OldVersion oldest{first_by_key(collection, key, 0)};
  // The search had to step over erased versions, so remember where the remaining ones start.
  if (erased_passed_ != passed)
    history_fronts_[std::string{row_key(collection, key).view()}] =
        oldest.revision != 0 ? oldest.revision : UINT64_MAX;
  if (before != 0 && oldest.revision >= before) oldest = {};
  Revision later = oldest.revision != 0 ? oldest.revision : before;
  if (later == 0) later = newest_revision(collection, key);
  while (const auto version = superseded_by(later, collection, key)) {
    oldest = {version->revision, later};
    later = version->revision;
  }
  return oldest;
}

// --- whole tables ---

template <class I>
void TableRows<I>::scan_all_records(const NamedRecordVisitor& visit) const {
  scan(Table::records, {}, {}, [&](const Row& row) {
    const auto split = split_key(row.key);
    if (!split) stop(damaged_key(Table::records));
    return visit(split->collection, split->rest, need(wire::decode_record(row.value, row.key)));
  });
}

template <class I>
void TableRows<I>::scan_all_history(const NamedRecordVisitor& visit) const {
  scan(Table::history, {}, {}, [&](const Row& row) {
    const auto name = HistoryKey::of(row.key);
    if (!name) stop(damaged_key(Table::history));
    const Record record = need(wire::decode_record(row.value, row.key));
    if (!name->fits(record)) stop(damaged_key(Table::history));
    return visit(name->collection, name->key, record);
  });
}

template <class I>
void TableRows<I>::scan_all_operations(
    const std::function<bool(std::string_view, const Operation&)>& visit) const {
  scan(Table::operations, {}, {}, [&](const Row& row) {
    return visit(row.key, need(wire::decode_operation(row.value, row.key)));
  });
}

template <class I>
void TableRows<I>::scan_all_balances(const NamedBalanceVisitor& visit) const {
  scan(Table::balances, {}, {}, [&](const Row& row) {
    const auto split = split_key(row.key);
    if (!split) stop(damaged_key(Table::balances));
    return visit(split->collection, split->rest, need(wire::decode_balance(row.value, row.key)));
  });
}

template class TableRows<record::StateReader>;
template class TableRows<record::StateWriter>;

}  // namespace mainstay::store
