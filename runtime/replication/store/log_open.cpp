// Creates and opens the log store of one Raft group. The file defines methods of LogStore::Impl
// (log_store_impl.hpp), and uses these members:
//
//   env, log, meta  the LMDB environment and its two tables
//   journal         the write-ahead journal
//   cache           the log's bounds, terms and recent entries in memory
//   position        the log's bounds as the writer thread sees them
//   settled         the last index that is committed to the tables
//
// The tables contain:
//
//   "log"    key := index:u64 in native byte order (MDB_INTEGERKEY), no gaps from start.index + 1
//            value := a record as defined in log_format.hpp
//   "meta"   the rows defined in sealed_meta.hpp, and these rows:
//     "hard_state"  wire::encode(HardState)
//     "start"       the position just before the first entry, encoded as
//                   index:u64 ∙ term:u64 ∙ chain:2×u64 ∙ wire::encode(Membership)
//     "snapshot"    wire::encode(SnapshotMeta), absent if no snapshot is offered to peers
//
// The tables are in a checkpointed environment (checkpoint.hpp) with a write-ahead journal
// (log_journal.hpp). A write is durable after a single flush of its journal frame. The tables are
// updated without a flush.
#include <cstring>

#include "runtime/base/mutant.hpp"
#include "runtime/base/stagger.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/log_journal.hpp"
#include "runtime/replication/store/log_store_impl.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::HardState;
using consensus::Index;
using consensus::SnapshotMeta;
using lmdb::Cursor;
using lmdb::Txn;

namespace {

Result<SnapshotMeta> get_snapshot(const Txn& txn, MDB_dbi meta) {
  TRY_ASSIGN(const auto row, txn.get(meta, "snapshot"));
  if (!row) return SnapshotMeta{};
  TRY_ASSIGN(const std::string_view body, unseal("snapshot", *row));
  return wire::decode_snapshot_meta(body);
}

}  // namespace

Index index_of_log_key(std::string_view key) {
  Index index = 0;
  if (key.size() == sizeof index) std::memcpy(&index, key.data(), sizeof index);
  return index;
}

Result<void> put_start(Txn& txn, MDB_dbi meta, const LogStart& start) {
  std::string body;
  append_little(body, start.index);
  append_little(body, start.term);
  append_hash(body, start.chain);
  body += wire::encode(start.membership);
  return put_meta(txn, meta, "start", body);
}

Result<LogStart> get_start(const Txn& txn, MDB_dbi meta) {
  constexpr std::size_t fixed_bytes = 32;
  TRY_ASSIGN(const std::string_view body, get_meta(txn, meta, "start"));
  if (body.size() < fixed_bytes)
    return fail(Errc::corrupt,
                "the log is corrupted: the metadata that says where the log starts is truncated");
  LogStart start;
  start.index = get_little<std::uint64_t>(body.data());
  start.term = get_little<std::uint64_t>(body.data() + 8);
  start.chain = get_hash(body.data() + 16);
  TRY_ASSIGN(start.membership, wire::decode_membership(body.substr(fixed_bytes)));
  return start;
}

// Opens the environment, the journal and the tables. `table_flags` is MDB_CREATE for a new log, and
// 0 for an existing one.
Result<void> LogStore::Impl::open(const LogStoreOptions& options, unsigned table_flags) {
  fatal = options.fatal;
  scrub_piece_bytes = options.scrub_piece_bytes;
  lmdb::EnvOptions wanted;
  wanted.directory = options.directory;
  wanted.map_bytes = options.map_bytes;
  wanted.create = table_flags != 0;
  TRY_ASSIGN(env, CheckpointedEnv::open(wanted, log_checkpoint_of(options.owner.incarnation),
                                        options.background));
  env.env().check_readers();
  const Incarnation owner = options.owner.incarnation;
  TRY_ASSIGN(journal, wanted.create
                          ? Journal::create(options.directory, owner, options.journal_bytes)
                          : Journal::open(options.directory, owner));
  // All nodes write the same log. Each leaves a different part of its first journal file unused, so
  // that the nodes do not all switch files and flush a checkpoint at the same entry.
  journal_left_out = phase_of(options.owner.node, options.journal_bytes);
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  TRY_ASSIGN(log, txn.open_table("log", table_flags | MDB_INTEGERKEY));
  TRY_ASSIGN(meta, txn.open_table("meta", table_flags));
  return txn.commit();
}

// Writes the "meta" rows of an empty log, and makes them durable with the first checkpoint.
Result<void> LogStore::Impl::create(const Ownership& owner) {
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  TRY(put_format(txn, meta));
  TRY(put_ownership(txn, meta, owner));
  TRY(put_start(txn, meta, LogStart{}));
  TRY(put_meta(txn, meta, "hard_state", wire::encode(HardState{})));
  TRY(txn.commit());
  // The journal starts with generation 1 and frame 1.
  journal.begin({1, 1});
  return env.checkpoint(encode_position({1, 1}));
}

// Verifies every record in the tables, and fills the cache and the writer's position from them.
Result<void> LogStore::Impl::load() {
  Index bad = 0;
  {
    TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
    TRY_ASSIGN(LogStart start, get_start(txn, meta));
    TRY_ASSIGN(const std::string_view state, get_meta(txn, meta, "hard_state"));
    TRY_ASSIGN(hard_state, wire::decode_hard_state(state));
    TRY_ASSIGN(snapshot, get_snapshot(txn, meta));
    cache.restart(start);
    auto end = walk(txn, start, [this](const LogHeader& header) {
      cache.append_cold(header.index, header.term, header.kind);
    });
    if (end) {
      position = *end;
      position.snapshot = snapshot.index;
      settled = position.last;
      return {};
    }
    if (!MUTANT(corrupt_tail_truncated)) return Failure{std::move(end).error()};
    bad = cache.last() + 1;
  }
  return cut_from(bad);
}

// Replays the journal on top of the last checkpoint, to recover all writes that were durable when
// the previous process ended. A killed process may have left a frame in the page cache that was
// never flushed. The function therefore takes a checkpoint, so that all replayed writes are durable
// before the node acts on them.
Result<void> LogStore::Impl::replay_journal() {
  if (!env.note())
    return fail(Errc::corrupt, "the log is corrupted because its checkpoint is missing");
  TRY_ASSIGN(const Journal::Position from, decode_position(*env.note()));
  TRY_ASSIGN(const Journal::Position next,
             journal.read(from, [this](std::string_view frame) -> Result<void> {
               TRY_ASSIGN(const auto persists, decode_frame(frame));
               std::vector<const consensus::Persist*> pointers;
               for (const auto& persist : persists) pointers.push_back(&persist);
               // Add the writes to the open LMDB transaction and to the cache. settle() commits
               // them.
               TRY(gather(pointers, frame.size()));
               absorb(pointers);
               return {};
             }));
  TRY(settle());
  if (!MUTANT(replayed_log_not_synced)) TRY(env.checkpoint(encode_position(next)));
  journal.begin(next);
  return {};
}

// Removes the records from index `bad` onwards. Only the mutant `corrupt_tail_truncated`, a bug
// that tests inject, calls this function. A corrupted record may be committed, so removing it can
// lose an acknowledged write.
Result<void> LogStore::Impl::cut_from(Index bad) {
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  {
    TRY_ASSIGN(Cursor cursor, Cursor::open(txn, log));
    while (true) {
      TRY_ASSIGN(const auto row, cursor.at_or_after(log_key_of(bad)));
      if (!row) break;
      TRY(cursor.erase());
    }
  }
  TRY(txn.commit());
  return load();
}

Result<std::unique_ptr<LogStore>> create_log_store(const LogStoreOptions& options) {
  TRY(sys::make_directory(options.directory));
  auto impl = std::make_unique<LogStore::Impl>();
  TRY(impl->open(options, MDB_CREATE));
  TRY(impl->create(options.owner));
  TRY(impl->load());
  return std::make_unique<LogStore>(std::move(impl));
}

Result<std::unique_ptr<LogStore>> open_log_store(const LogStoreOptions& options,
                                                 ClusterId* found_cluster) {
  auto impl = std::make_unique<LogStore::Impl>();
  TRY(impl->open(options, 0));
  {
    TRY_ASSIGN(const Txn txn, Txn::begin(impl->env.env(), Txn::Kind::read));
    TRY(get_format(txn, impl->meta));
    TRY_ASSIGN(const Ownership found, get_ownership(txn, impl->meta));
    Ownership expected = options.owner;
    if (!expected.cluster) expected.cluster = found.cluster;
    TRY(check_ownership(found, expected, options.directory));
    *found_cluster = found.cluster;
  }
  TRY(impl->load());
  TRY(impl->replay_journal());
  return std::make_unique<LogStore>(std::move(impl));
}

}  // namespace mainstay::store
