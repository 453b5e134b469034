// The read side of LogStore::Impl (log_store_impl.hpp). These functions read log records from LMDB
// and verify them. Each record has a chain hash, which covers the record and the chain hash of its
// predecessor. `LogStart` describes the position just before the first record. A `Walk` holds the
// progress of a scan: the index, chain hash and term of the last verified record, and whether the
// scan has reached the end. The functions use these members:
//
//   env, log, meta  the LMDB environment, its table of records and its table of metadata
//   cache           the in-memory summary of the log, guarded by `mutex`
#include <fmt/format.h>

#include "runtime/replication/store/log_store_impl.hpp"

namespace mainstay::store {

using consensus::Entry;
using consensus::Index;
using consensus::Membership;
using lmdb::Cursor;
using lmdb::Txn;

Result<std::string_view> LogStore::Impl::record_at(const Txn& txn, Index index) const {
  TRY_ASSIGN(const auto record, txn.get(log, log_key_of(index)));
  if (!record) return fail(Errc::corrupt, fmt::format("log record {} is missing", index));
  return *record;
}

Result<Hash128> LogStore::Impl::chain_at(const Txn& txn, const LogStart& start, Index index) const {
  if (index == start.index) return start.chain;
  TRY_ASSIGN(const std::string_view record, record_at(txn, index));
  TRY_ASSIGN(const LogHeader header, read_log_header(record, index));
  return header.chain;
}

// Verifies the records after `at` in order, until about `bytes_max` bytes are read or the log ends.
// `at` is advanced to the last verified record.
Result<void> LogStore::Impl::walk_on(const Txn& txn, const LogStart& start, Walk& at,
                                     std::size_t bytes_max, const Visit& visit) const {
  TRY_ASSIGN(Cursor cursor, Cursor::open(txn, log));
  TRY_ASSIGN(auto row,
             at.last == start.index ? cursor.first() : cursor.at_or_after(log_key_of(at.last + 1)));
  for (std::size_t bytes = 0; row && bytes < bytes_max;) {
    if (index_of_log_key(row->key) != at.last + 1)
      return fail(Errc::corrupt,
                  fmt::format("log record {} is missing. The next stored record is {}", at.last + 1,
                              index_of_log_key(row->key)));
    TRY_ASSIGN(const LogHeader header, check_log_record(row->value, at.last + 1, at.chain));
    if (header.term < at.term)
      return fail(Errc::corrupt, fmt::format("the log is corrupted: log record {} has term {}, "
                                             "which is lower than the preceding term {}",
                                             header.index, header.term, at.term));
    at = {header.index, header.chain, header.term, false};
    bytes += row->value.size();
    visit(header);
    TRY_ASSIGN(row, cursor.next());
  }
  at.ended = !row;
  return {};
}

// Verifies the whole log, and returns its bounds.
Result<LogPosition> LogStore::Impl::walk(const Txn& txn, const LogStart& start,
                                         const Visit& visit) const {
  Walk at{start.index, start.chain, start.term, false};
  TRY(walk_on(txn, start, at, SIZE_MAX, visit));
  return LogPosition{start.index, start.chain, at.last, at.chain, 0};
}

// Returns whether the record at which a scan stopped is still in the log, unchanged.
Result<bool> LogStore::Impl::stands(const Txn& txn, const LogStart& start, const Walk& at) const {
  if (at.last < start.index) return false;
  if (at.last == start.index) return at.chain == start.chain;
  TRY_ASSIGN(const auto record, txn.get(log, log_key_of(at.last)));
  if (!record) return false;
  TRY_ASSIGN(const LogHeader header, read_log_header(*record, at.last));
  return header.chain == at.chain;
}

// Verifies the log in pieces, each in its own transaction. If the last verified record was
// compacted or truncated between two pieces, verification restarts at the beginning of the log.
Result<void> LogStore::Impl::verify(const GoOn& go_on) const {
  std::optional<Walk> at;
  while (!at || !at->ended) {
    if (!go_on()) return fail(Errc::busy, "reading the log was cancelled");
    TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
    TRY(get_format(txn, meta));
    TRY_ASSIGN(const LogStart start, get_start(txn, meta));
    bool resumes = false;
    if (at) {
      TRY_ASSIGN(resumes, stands(txn, start, *at));
    }
    if (!resumes) at = Walk{start.index, start.chain, start.term, false};
    TRY(walk_on(txn, start, *at, scrub_piece_bytes, [](const LogHeader&) {}));
  }
  return {};
}

// Reads and verifies the entries in [low, high), up to `bytes_max` bytes but at least one entry.
// Returns an empty vector if compaction has removed `low`.
Result<std::vector<Entry>> LogStore::Impl::read(Index low, Index high,
                                                std::size_t bytes_max) const {
  TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
  // The writer may have compacted the log since the caller checked the cache, so the log's start is
  // read again in this transaction.
  TRY_ASSIGN(const LogStart start, get_start(txn, meta));
  std::vector<Entry> found;
  if (low <= start.index) return found;
  TRY_ASSIGN(Hash128 chain, chain_at(txn, start, low - 1));
  TRY_ASSIGN(Cursor cursor, Cursor::open(txn, log));
  std::size_t bytes = 0;
  TRY_ASSIGN(auto row, cursor.at(log_key_of(low)));
  for (Index index = low; index < high; ++index) {
    if (!row || index_of_log_key(row->key) != index)
      return fail(Errc::corrupt, fmt::format("log record {} is missing", index));
    TRY_ASSIGN(const LogHeader header, check_log_record(row->value, index, chain));
    TRY_ASSIGN(Entry entry, decode_log_record(row->value, header));
    bytes += entry.bytes();
    if (!found.empty() && bytes > bytes_max) break;
    chain = header.chain;
    found.push_back(std::move(entry));
    TRY_ASSIGN(row, cursor.next());
  }
  return found;
}

Result<Entry> LogStore::Impl::entry_at(const Txn& txn, Index index) const {
  TRY_ASSIGN(const std::string_view record, record_at(txn, index));
  TRY_ASSIGN(const LogHeader header, read_log_header(record, index));
  return decode_log_record(record, header);
}

// Returns all entries in the log that change the membership, oldest first.
Result<std::vector<Entry>> LogStore::Impl::read_memberships() const {
  std::deque<Index> indexes;
  {
    const std::lock_guard guard{mutex};
    indexes = cache.memberships();
  }
  TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
  std::vector<Entry> found;
  for (const Index index : indexes) {
    TRY_ASSIGN(Entry entry, entry_at(txn, index));
    found.push_back(std::move(entry));
  }
  return found;
}

// Returns the membership of the last change at or before `index`, or nullopt if `index` is before
// the log's start.
Result<std::optional<Membership>> LogStore::Impl::membership_at(Index index) const {
  Index changed = 0;
  {
    const std::lock_guard guard{mutex};
    for (const Index change : cache.memberships())
      if (change <= index) changed = change;
  }
  TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
  TRY_ASSIGN(LogStart start, get_start(txn, meta));
  if (index < start.index) return std::optional<Membership>{};
  // The entry that changed the membership may have been compacted since the cache was read.
  if (changed <= start.index) return std::optional{std::move(start.membership)};
  TRY_ASSIGN(const Entry entry, entry_at(txn, changed));
  return std::optional{*entry.membership};
}

}  // namespace mainstay::store
