// The write side of LogStore::Impl (log_store_impl.hpp): appending, truncation, snapshot
// installation and compaction. A write is made durable by a record (a frame) in the write-ahead
// journal, and goes through three further steps:
//
//   gather()  adds it to an open LMDB transaction that several writes share, using stage()
//   absorb()  applies it to the in-memory cache, where readers find it
//   settle()  commits the shared transaction, without a disk flush
//
// A checkpoint makes the LMDB tables durable, so that the journal's earlier frames are no longer
// needed. The map is LMDB's memory map, which limits the size of the log. The functions use these
// members:
//
//   env, log, meta    the LMDB environment, its table of records and its table of metadata
//   gathering         the shared transaction, which holds `gathered_bytes` of writes
//   position          the log's bounds, including the writes in that transaction
//   settled           the last index that is committed to the tables
//   journal_left_out  the bytes to leave unused in the first journal file, which differ by
//                     node so that the nodes take their checkpoints at different times
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/log_journal.hpp"
#include "runtime/replication/store/log_store_impl.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

using consensus::Entry;
using consensus::HardState;
using consensus::Index;
using consensus::Persist;
using consensus::SnapshotMeta;
using lmdb::Txn;

namespace {

// An LMDB commit copies every page that it touches. Appended entries therefore accumulate in one
// transaction until they reach this size, or until a checkpoint is taken. The cache is larger than
// this limit, so readers find those entries there.
constexpr std::size_t gathered_bytes_max = 256 * limits::kib;
static_assert(2 * gathered_bytes_max <= limits::log_tail_bytes_max);
// Map space reserved for the B-tree's branch pages, which each commit copies.
constexpr std::size_t map_reserve_bytes = 256 * limits::kib;

// The limit on the bytes that one call of compact() removes. It reads and verifies these entries,
// and writes must wait meanwhile.
constexpr std::size_t compact_bytes_max = limits::mib;

bool only_appends(const Persist* persist) {
  const auto is_membership = [](const Entry& entry) { return entry.membership != nullptr; };
  return !persist->snapshot && !persist->truncate_from &&
         std::none_of(persist->entries.begin(), persist->entries.end(), is_membership);
}

}  // namespace

Result<void> LogStore::Impl::commit(Txn& txn) {
  TRY(txn.commit());
  ++commits;
  return {};
}

// Makes the writes durable in the journal, and adds them to the tables and the cache. A write is
// durable once its frame is in the journal, so its later commit to the tables must not fail for
// lack of map space. Only the commit itself shows for certain whether the space suffices. There are
// three cases:
//
// - The map has plenty of space (`roomy`). The frame is written first, and many frames share one
//   commit.
// - The map may be too full. The commit comes first, so that no frame has been written if it fails.
//   If the process crashes between the commit and the frame, the commit is lost, because recovery
//   starts from the checkpoint.
// - The frame is larger than a journal file (not `journaled`). A checkpoint takes its place.
Result<void> LogStore::Impl::write(const std::vector<const Persist*>& persists) {
  const std::string frame = encode_frame(persists);
  TRY_ASSIGN(const bool journaled, make_room(frame.size()));
  const bool roomy = has_room_for(persists, frame.size());
  if (!roomy) TRY(settle());
  TRY(gather(persists, frame.size()));
  if (!roomy) TRY(settle());
  if (journaled) TRY(journal.append(frame));
  ++commits;
  const bool can_wait = std::all_of(persists.begin(), persists.end(), only_appends);
  if (!journaled || !can_wait || gathered_bytes >= gathered_bytes_max) TRY(settle());
  absorb(persists);
  if (journaled) return {};
  // The frame is larger than a journal file, so a checkpoint makes the write durable instead.
  return checkpoint();
}

// Returns true if the map certainly has room for these writes in addition to the uncommitted ones.
// The estimate counts only the space after the last used page, and ignores free pages.
bool LogStore::Impl::has_room_for(const std::vector<const Persist*>& persists,
                                  std::size_t bytes) const {
  MDB_envinfo info{};
  MDB_stat stat{};
  if (mdb_env_info(env.env().get(), &info) != 0 || mdb_env_stat(env.env().get(), &stat) != 0)
    return false;
  const std::uint64_t page_bytes = stat.ms_psize;
  const std::uint64_t file_bytes = (info.me_last_pgno + 1) * page_bytes;
  // A value that needs overflow pages takes up to twice its size. LMDB's free list takes 8 bytes
  // for each free page, which `file_bytes / 256` covers. A truncation may copy one page for each
  // entry.
  std::uint64_t wanted = 2 * (gathered_bytes + bytes) + map_reserve_bytes + file_bytes / 256;
  for (const Persist* persist : persists)
    if (persist->truncate_from && *persist->truncate_from <= position.last)
      wanted += (position.last - *persist->truncate_from + 1) * page_bytes;
  return info.me_mapsize >= file_bytes + wanted;
}

Result<void> LogStore::Impl::gather(const std::vector<const Persist*>& persists,
                                    std::size_t bytes) {
  if (!gathering) {
    TRY_ASSIGN(gathering, Txn::begin(env.env(), Txn::Kind::write));
  }
  Txn& txn = *gathering;
  // `late_hard_state` and `late_start` are set only by bugs that tests inject (mutants).
  if (late_hard_state) TRY(put_meta(txn, meta, "hard_state", wire::encode(*late_hard_state)));
  if (late_start) {
    TRY(put_start(txn, meta, *late_start));
    late_start.reset();
  }
  for (const Persist* persist : persists) TRY(stage(txn, position, *persist));
  gathered_bytes += bytes;
  return {};
}

Result<void> LogStore::Impl::settle() {
  if (!gathering) return {};
  TRY(gathering->commit());
  gathering.reset();
  gathered_bytes = 0;
  const std::lock_guard guard{mutex};
  settled = position.last;
  return {};
}

void LogStore::Impl::absorb(const std::vector<const Persist*>& persists) {
  const std::lock_guard guard{mutex};
  for (const Persist* persist : persists) absorb(*persist);
}

// Makes all writes durable in the tables, and continues the journal in its other file.
Result<void> LogStore::Impl::checkpoint() {
  TRY(settle());
  const Journal::Position next = journal.next();
  TRY(env.checkpoint(encode_position(next)));
  journal.begin(next);
  return {};
}

// Makes room in the journal for a frame of this size, and switches to the other journal file if
// necessary. A switch starts a checkpoint, which frees the previous file once it is flushed.
// Returns false if the frame is too large for a journal file.
Result<bool> LogStore::Impl::make_room(std::size_t frame_bytes) {
  // If the flush of a checkpoint has failed, the process must stop at once rather than when the
  // journal file is full.
  TRY(env.poll());
  if (journal.fits(frame_bytes + journal_left_out)) return true;
  journal_left_out = 0;
  TRY(settle());
  TRY(env.finish());
  const Journal::Position next = journal.next();
  TRY(env.start(encode_position(next)));
  journal.begin(next);
  return journal.fits(frame_bytes);
}

Result<void> LogStore::Impl::stage(Txn& txn, LogPosition& at, const Persist& persist) {
  if (persist.snapshot) TRY(stage_restart(txn, at, *persist.snapshot));
  if (persist.truncate_from) TRY(stage_truncation(txn, at, *persist.truncate_from));
  for (const Entry& entry : persist.entries) TRY(stage_append(txn, at, entry));
  if (persist.hard_state) TRY(stage_hard_state(txn, *persist.hard_state));
  return {};
}

// Empties the log and makes it start after an installed snapshot.
Result<void> LogStore::Impl::stage_restart(Txn& txn, LogPosition& at,
                                           const SnapshotMeta& installed) {
  if (const int code = mdb_drop(txn.get(), log, 0); code != 0)
    return Failure{txn.error(code, "empty the log")};
  LogStart start{installed.index, installed.term, {}, installed.membership};
  if (MUTANT(snapshot_switch_not_durable))
    late_start = start;
  else
    TRY(put_start(txn, meta, start));
  // A published snapshot that is older than the log's start is useless, because the entries that
  // follow it are gone.
  if (at.snapshot != 0 && at.snapshot < installed.index) {
    TRY(txn.erase(meta, "snapshot"));
    at.snapshot = 0;
  }
  at.start = at.last = installed.index;
  at.start_chain = at.chain = start.chain;
  return {};
}

// Erases the entries from index `from` onwards, and moves the end of the log `at` back.
Result<void> LogStore::Impl::stage_truncation(Txn& txn, LogPosition& at, Index from) const {
  if (from <= at.start)
    return fail(
        Errc::internal,
        fmt::format("cannot truncate the log from entry {} because the log starts after entry {}",
                    from, at.start));
  if (from > at.last) return {};
  Hash128 chain = at.start_chain;
  if (from - 1 > at.start) {
    TRY_ASSIGN(const std::string_view kept, record_at(txn, from - 1));
    TRY_ASSIGN(const LogHeader header, read_log_header(kept, from - 1));
    chain = header.chain;
  }
  if (!MUTANT(truncate_keeps_stale_tail))
    for (Index index = at.last; index >= from; --index) TRY(txn.erase(log, log_key_of(index)));
  at.last = from - 1;
  at.chain = chain;
  return {};
}

Result<void> LogStore::Impl::stage_append(Txn& txn, LogPosition& at, const Entry& entry) const {
  if (entry.index != at.last + 1)
    return fail(Errc::internal, fmt::format("cannot append entry {} to the log: it does not "
                                            "directly follow the log's last entry, which is {}",
                                            entry.index, at.last));
  const std::string encoded = wire::encode(entry);
  MDB_val key = lmdb::to_val(log_key_of(entry.index));
  MDB_val value{log_header_bytes + encoded.size(), nullptr};
  const unsigned in_order = MUTANT(truncate_keeps_stale_tail) ? 0U : unsigned{MDB_APPEND};
  if (const int code = mdb_put(txn.get(), log, &key, &value, MDB_RESERVE | in_order); code != 0)
    return Failure{txn.error(code, "append to the log")};
  at.chain = write_log_record(static_cast<char*>(value.mv_data), entry, encoded, at.chain);
  at.last = entry.index;
  return {};
}

Result<void> LogStore::Impl::stage_hard_state(Txn& txn, const HardState& state) {
  if (MUTANT(hard_state_not_in_commit)) {
    late_hard_state = state;
    return {};
  }
  return put_meta(txn, meta, "hard_state", wire::encode(state));
}

void LogStore::Impl::absorb(const Persist& persist) {
  if (persist.snapshot) {
    const SnapshotMeta& installed = *persist.snapshot;
    cache.restart({installed.index, installed.term, {}, installed.membership});
    if (snapshot.index < installed.index) snapshot = {};
  }
  if (persist.truncate_from) cache.truncate(*persist.truncate_from);
  for (const Entry& entry : persist.entries) cache.append(entry);
  if (persist.hard_state) hard_state = *persist.hard_state;
}

// Removes entries from the start of the log, up to and including `to`, and returns the new first
// index. It stops earlier at the limit on entries or bytes for one call.
Result<Index> LogStore::Impl::compact(Index to) {
  TRY(settle());
  LogStart start = cache.start();  // No lock is needed, because only this thread changes the start.
  to = std::min({to, position.last, start.index + limits::compact_entries_max});
  if (to <= start.index) return start.index + 1;
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  std::size_t bytes = 0;
  for (Index index = start.index + 1; index <= to; ++index) {
    TRY_ASSIGN(const std::string_view record, record_at(txn, index));
    bytes += record.size();
    if (bytes >= compact_bytes_max) to = index;
    TRY_ASSIGN(const LogHeader header, check_log_record(record, index, start.chain));
    start.index = index;
    start.term = header.term;
    start.chain = header.chain;
    if (header.kind == consensus::EntryKind::membership) {
      TRY_ASSIGN(const Entry entry, decode_log_record(record, header));
      start.membership = *entry.membership;
    }
    TRY(txn.erase(log, log_key_of(index)));
  }
  TRY(put_start(txn, meta, start));
  TRY(commit(txn));
  position.start = start.index;
  position.start_chain = start.chain;
  // A release stops at an entry that changes to a cluster version that it does not support. Once
  // compaction has removed the last change, the node may report that the previous release can open
  // its data. The checkpoint makes the removal durable, so that a crash cannot bring it back.
  const Index version_changed = cache.version_changed();
  if (version_changed > cache.start().index && version_changed <= to) TRY(checkpoint());
  const std::lock_guard guard{mutex};
  cache.compact(std::move(start));
  return to + 1;
}

}  // namespace mainstay::store
