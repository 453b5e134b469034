#include "runtime/replication/store/scrub.hpp"

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/replication/store/sealed_meta.hpp"
#include "runtime/replication/store/snapshot_files.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

using lmdb::Cursor;
using lmdb::Txn;

namespace {

// The tables that contribute to the state hash come first, and the tables that are derived from
// them follow.
constexpr Table scrubbed[] = {Table::records, Table::history,  Table::operations,
                              Table::commits, Table::balances, Table::collections,
                              Table::index,   Table::expiry};

Failure corrupted_key(std::string_view table) {
  return fail(Errc::corrupt,
              fmt::format("a row of the internal table '{}' has a corrupted key", table));
}

Result<Hash128> hash_of_balance(std::string_view key, std::string_view value) {
  const std::size_t split = key.find(separator);
  if (split == std::string_view::npos) return corrupted_key("balances");
  TRY_ASSIGN(const record::Balance row, wire::decode_balance(value, key));
  return record::hash_of(key.substr(0, split), key.substr(split + 1), row);
}

Result<Hash128> hash_of_record(std::string_view key, std::string_view value) {
  const std::size_t split = key.find(separator);
  if (split == std::string_view::npos) return corrupted_key("records");
  TRY_ASSIGN(const record::Record row, wire::decode_record(value, key));
  return record::hash_of(key.substr(0, split), key.substr(split + 1), row);
}

// Hashes an old version of a record. The revision in the row's key must agree with the version.
Result<Hash128> hash_of_superseded(std::string_view key, std::string_view value) {
  const auto name = HistoryKey::of(key);
  if (!name) return corrupted_key("history");
  TRY_ASSIGN(const record::Record row, wire::decode_record(value, key));
  if (!name->fits(row)) return corrupted_key("history");
  return record::hash_of_history(name->collection, name->key, row);
}

Result<Hash128> hash_of_commit(std::string_view key, std::string_view value) {
  TRY_ASSIGN(const record::Commit row, wire::decode_commit(value, key));
  if (key != commit_key(row.revision).view()) return corrupted_key("commits");
  return record::hash_of(row);
}

}  // namespace

Result<Hash128> hash_of_row(Table table, std::string_view key, std::string_view value) {
  switch (table) {
    case Table::records:
      return hash_of_record(key, value);
    case Table::history:
      return hash_of_superseded(key, value);
    case Table::commits:
      return hash_of_commit(key, value);
    case Table::operations: {
      TRY_ASSIGN(const record::Operation row, wire::decode_operation(value, key));
      return record::hash_of(key, row);
    }
    case Table::balances:
      return hash_of_balance(key, value);
    // The remaining tables are not part of the state hash. Their rows are only verified.
    case Table::collections:
      TRY(wire::decode_collection(value, key));
      return Hash128{};
    case Table::index:
    case Table::expiry:
      TRY(unseal(key, value));
      return Hash128{};
  }
  UNREACHABLE();
}

Result<void> read_file_of(const std::filesystem::path& environment, const GoOn& go_on) {
  TRY(checksum_of_file(environment / "data.mdb", go_on));
  return {};
}

// --- the flushing thread ---

Result<void> Scrub::commit(Txn& txn, RowChanges* noted) {
  const std::lock_guard guard{mutex_};
  TRY(txn.commit());
  if (!running_) return {};
  if (noted == nullptr) {
    missed_ = true;
  } else if (pending_.size() + noted->size() > limits::scrub_changes_max) {
    // Too many changes are waiting for the scrubbing thread, so the scrub is made to fail.
    abandoned_ = true;
    pending_.clear();
  } else {
    pending_.insert(pending_.end(), std::make_move_iterator(noted->begin()),
                    std::make_move_iterator(noted->end()));
  }
  return {};
}

void Scrub::abandon() {
  const std::lock_guard guard{mutex_};
  abandoned_ = true;
}

// --- the scrubbing thread ---

// Returns true if the scan has already passed the changed row.
bool Scrub::Position::has_passed(const RowChange& change) const {
  if (table == std::size(scrubbed)) return true;
  for (std::size_t i = 0; i < table; ++i)
    if (scrubbed[i] == change.table) return true;
  return scrubbed[table] == change.table && change.key < key;
}

Result<void> Scrub::run(Views& views, const GoOn& go_on) {
  {
    const std::lock_guard guard{mutex_};
    if (running_) return fail(Errc::busy, "another integrity check (scrub) is in progress");
    missed_ = abandoned_ = false;
    running_ = true;
  }
  position_ = {};
  sum_ = {};
  auto result = walk(views, go_on);
  const std::lock_guard guard{mutex_};
  running_ = false;
  pending_ = {};
  return result;
}

Result<void> Scrub::walk(Views& views, const GoOn& go_on) {
  for (bool over = false; !over;) {
    std::optional<Txn> txn;
    const auto begin = [&]() -> Result<void> {
      TRY_ASSIGN(txn, catch_up_and_begin(views));
      return {};
    };
    // After the last table, one more transaction compares the hashes. It must begin between two
    // flushes, because the stored state hash matches the rows only then.
    TRY(position_.table == std::size(scrubbed) ? views.between_flushes(begin) : begin());
    over = position_.table == std::size(scrubbed);
    const auto good =
        over ? compare(*txn, views.tables()) : read_piece(*txn, views.tables(), go_on);
    views.end(*std::move(txn));
    TRY(good);
  }
  return {};
}

Result<Txn> Scrub::catch_up_and_begin(Views& views) {
  const std::lock_guard guard{mutex_};
  if (abandoned_)
    return fail(Errc::busy,
                "the integrity check (scrub) was abandoned because it cannot keep up with "
                "concurrent writes");
  if (missed_) {
    // A transaction that began before the scrub has committed without recording its changes. The
    // sum so far is invalid, so the scan restarts.
    missed_ = false;
    position_ = {};
    sum_ = {};
  }
  for (const RowChange& change : pending_)
    if (position_.has_passed(change)) sum_ = add(sum_, change.delta);
  pending_.clear();
  return views.begin();
}

Result<void> Scrub::read_piece(const Txn& txn, const RecordTables& tables, const GoOn& go_on) {
  const Table table = scrubbed[position_.table];
  TRY_ASSIGN(Cursor cursor, Cursor::open(txn, tables.of(table)));
  TRY_ASSIGN(auto row, position_.key.empty() ? cursor.first() : cursor.at_or_after(position_.key));
  for (std::size_t bytes = 0; row && bytes < piece_bytes_;) {
    if (!go_on()) return fail(Errc::busy, "reading the records was cancelled");
    TRY_ASSIGN(const Hash128 hash, hash_of_row(table, row->key, row->value));
    sum_ = add(sum_, hash);
    bytes += row->key.size() + row->value.size();
    position_.key.assign(row->key).push_back('\0');  // This is the smallest possible next key.
    TRY_ASSIGN(row, cursor.next());
  }
  if (!row) position_ = {position_.table + 1, {}};
  return {};
}

Result<void> Scrub::compare(const Txn& txn, const RecordTables& tables) const {
  TRY_ASSIGN(const record::Counters counters, get_counters(txn, tables.meta));
  if (counters.hash == sum_) return {};
  return fail(Errc::corrupt, fmt::format("the records are corrupted: their computed state hash is "
                                         "{}, but the stored state hash is {}",
                                         hex_of(sum_), hex_of(counters.hash)));
}

}  // namespace mainstay::store
