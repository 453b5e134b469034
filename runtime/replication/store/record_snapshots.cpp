// The snapshot side of RecordStore. A snapshot is a compacted copy of the LMDB file. `files`
// (SnapshotFiles) manages the files in snapshots/, and `flusher` writes applied rows from memory to
// LMDB.
//
// To create a snapshot, copy_snapshot() copies the LMDB file, reads the log index from the copy,
// and gives the copy its final name.
//
// A snapshot from a peer goes through three steps, of which the first two are called staging:
//
//   1. stage_chunk() appends the received bytes to a partial file.
//   2. finish_staging() verifies the file and moves it to records.next/. There, adopt() stores
//      this node's identity in it.
//   3. install() waits for all reads to end, closes the current records, renames records.next/
//      into their place, and opens the store again.
//
// Three flags protect the store during step 3. `switching` holds back new reads until the step
// ends. `gone` rejects reads and `failed` rejects writes while no tables are open. These two stay
// set if the installation fails after the records were closed.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/read_ahead.hpp"

namespace mainstay::store {

using consensus::Index;
using consensus::Membership;
using consensus::SnapshotMeta;
using lmdb::Txn;
using record::Counters;

Result<void> CopiedRecords::open(const std::filesystem::path& directory, std::uint64_t map_bytes) {
  lmdb::EnvOptions wanted;
  wanted.directory = directory;
  // A read-only copy cannot grow, so it needs no more address space than its file.
  std::error_code unreadable;
  const std::uint64_t file_bytes = std::filesystem::file_size(directory / "data.mdb", unreadable);
  wanted.map_bytes = unreadable ? map_bytes : std::min(map_bytes, file_bytes);
  wanted.flags = MDB_RDONLY | MDB_NOLOCK;
  wanted.tables_max = RecordTables::count;
  wanted.create = false;
  TRY_ASSIGN(env, lmdb::Env::open(wanted));
  TRY_ASSIGN(txn, Txn::begin(env, Txn::Kind::read));
  TRY_ASSIGN(tables, RecordTables::open(*txn, 0));
  TRY_ASSIGN(counters, get_counters(*txn, tables.meta));
  return {};
}

// A received snapshot carries the node id and incarnation of the node that made it. This function
// verifies its format version, cluster and applied index, and then stores this node's identity in
// it.
Result<void> RecordStore::Impl::adopt(const SnapshotMeta& snapshot) const {
  TRY_ASSIGN(CheckpointedEnv staged,
             CheckpointedEnv::open(record_env_options(options, next_records_name),
                                   records_checkpoint_of(options.owner.incarnation), false));
  TRY_ASSIGN(Txn txn, Txn::begin(staged.env(), Txn::Kind::write));
  TRY_ASSIGN(const RecordTables staged_tables, RecordTables::open(txn, 0));
  TRY(get_version(txn, staged_tables.meta, record::newest_version(options.apply.forms)));
  TRY_ASSIGN(Ownership found, get_ownership(txn, staged_tables.meta));
  found.node = options.owner.node;
  found.incarnation = options.owner.incarnation;
  TRY(check_ownership(found, options.owner, staged.env().directory()));
  TRY_ASSIGN(const Counters counters, get_counters(txn, staged_tables.meta));
  if (counters.applied_index != snapshot.index || counters.applied_term != snapshot.term)
    return fail(
        Errc::corrupt,
        fmt::format(
            "the received snapshot is at entry {} (term {}), but entry {} (term {}) was expected",
            counters.applied_index, counters.applied_term, snapshot.index, snapshot.term));
  TRY(put_ownership(txn, staged_tables.meta, found));
  TRY(txn.commit());
  return staged.checkpoint({});
}

// Renames the directory `staged` to records/, and deletes the previous records. The call can be
// repeated after a crash at any step.
Result<void> switch_records(const std::filesystem::path& data_directory,
                            const std::filesystem::path& staged) {
  const auto current = data_directory / records_name;
  const auto next = data_directory / staged;
  const auto old = data_directory / old_records_name;
  std::error_code error;
  if (std::filesystem::exists(next, error)) {
    if (std::filesystem::exists(current, error)) {
      TRY(sys::remove_durably(old));
      TRY(sys::rename_durably(current, old));
    }
    TRY(sys::rename_durably(next, current));
  }
  return sys::remove_durably(old);
}

// Blocks new reads, and waits until all open read transactions have ended.
Result<void> RecordStore::Impl::wait_for_views() {
  std::unique_lock guard{mutex};
  switching = true;
  files.interrupt();
  const auto patience = std::chrono::milliseconds{options.view_wait_ms};
  if (!changed.wait_for(guard, patience, [this] { return open_views == 0; }))
    return fail(Errc::busy,
                "the snapshot cannot be installed yet because reads are still in progress");
  drop_idle();
  gone = true;  // install() resets this flag when it succeeds.
  return {};
}

// Replaces the records with the staged snapshot in records.next/, and reopens the store.
Result<void> RecordStore::Impl::install(const SnapshotMeta& snapshot) {
  TRY_ASSIGN(const Index staged, applied_of(options, next_records_name));
  if (staged != snapshot.index)
    return fail(
        Errc::conflict,
        fmt::format(
            "the received snapshot is at entry {}, but the snapshot to install is at entry {}",
            staged, snapshot.index));
  // The guard wakes waiting readers on every exit path, including failures.
  struct Guard {
    Impl& impl;
    ~Guard() {
      const std::lock_guard lock{impl.mutex};
      impl.switching = false;
      impl.changed.notify_all();
    }
  } const guard{*this};
  TRY(wait_for_views());
  // Running scrubs and row copies belong to the old records, so they are made to fail.
  scrub.abandon();
  cancel_copies();
  failed = true;  // The store has no tables until this function succeeds.
  page_loader.reset();
  env = CheckpointedEnv{};
  TRY(switch_records(options.data_directory));
  TRY(open(records_name, 0));
  TRY(load());
  // The cache of parsed collection declarations belongs to the old records too.
  declarations = {};
  failed = false;
  const std::lock_guard lock{mutex};
  gone = false;
  return {};
}

// Copies the records to a temporary snapshot file, and returns its path.
Result<std::filesystem::path> RecordStore::Impl::copy() {
  const auto go_on = [this] { return copies_go_on(); };
  // The copy reads in key order, which scatters its reads across the file, so the file is
  // prefetched. Prefetching before the view is opened keeps the view shorter.
  sys::read_ahead(options.data_directory / records_name / "data.mdb", go_on);
  if (applied == 0)
    return fail(Errc::conflict,
                "cannot create a snapshot because no log entries have been applied yet");
  std::filesystem::path made;
  // A flush normally takes several commits, between which LMDB is inconsistent. During this call,
  // each flush uses a single commit, so the copy may begin at any time.
  TRY(flusher.with_whole_commits([&]() -> Result<void> {
    // The view makes a snapshot installation wait until the copy ends. It is not timed, so it does
    // not count for take_longest_view().
    TRY_ASSIGN(MDB_txn* const txn, begin_read());
    const View view{*this, txn, options.fatal, false};
    TRY_ASSIGN(made, files.copy(env.env(), usage().used_bytes, go_on));
    return {};
  }));
  return made;
}

Result<SnapshotMeta> RecordStore::copy_snapshot() {
  const std::lock_guard alone{impl_->one_copy};
  TRY_ASSIGN(const auto copy, impl_->copy());
  SnapshotMeta meta;
  {
    CopiedRecords copied;
    TRY(copied.open(copy, impl_->options.map_bytes));
    meta.index = copied.counters.applied_index;
    meta.term = copied.counters.applied_term;
  }
  return impl_->files.publish(std::move(meta), [this] { return impl_->copies_go_on(); });
}

void RecordStore::end_copies() {
  impl_->copies_end = true;
  impl_->files.interrupt();
}

Result<SnapshotMeta> RecordStore::make_snapshot(const Membership& membership) {
  TRY(flush());
  TRY_ASSIGN(SnapshotMeta meta, copy_snapshot());
  meta.membership = membership;
  return meta;
}

Result<std::string> RecordStore::read_snapshot_chunk(const std::string& id, std::uint64_t offset,
                                                     std::size_t bytes_max) const {
  return impl_->files.read_chunk(id, offset, bytes_max);
}

Result<void> RecordStore::check_snapshot(const std::string& id) const {
  return impl_->files.check(id, [this] { return !impl_->copies_end; });
}

Result<void> RecordStore::prune_snapshots(const std::vector<Index>& kept) {
  return impl_->files.prune(kept);
}

Result<std::uint64_t> RecordStore::lacking_for(const SnapshotMeta& received) const {
  return impl_->files.lacking_for(received.bytes -
                                  std::min(staged_bytes(received.id), received.bytes));
}

bool RecordStore::holds_snapshot(const std::string& id) const {
  return impl_->files.holds(id);
}

std::uint64_t RecordStore::staged_bytes(const std::string& id) const {
  return impl_->files.staged_bytes(id);
}

Result<void> RecordStore::stage_chunk(const SnapshotMeta& snapshot, std::uint64_t offset,
                                      std::string_view data) {
  return impl_->files.stage_chunk(snapshot, offset, data);
}

Result<void> RecordStore::drop_staged(Index applied) {
  TRY(impl_->files.drop_parts(applied));
  const auto next = impl_->options.data_directory / next_records_name;
  // `staged` is the index of the snapshot in records.next/, or 0 if there is none. A snapshot with
  // an index above `applied` may still be installed, so it is kept. Otherwise `staged` is reset,
  // and the directory is removed if it held a snapshot. A directory that an earlier process left
  // was already handled when the store was opened.
  if (impl_->staged > applied || std::exchange(impl_->staged, 0) == 0) return {};
  return sys::remove_durably(next);
}

// Verifies the fully received snapshot file, and makes it a record store in records.next/.
Result<void> RecordStore::finish_staging(const SnapshotMeta& snapshot) {
  const auto next = impl_->options.data_directory / next_records_name;
  std::error_code error;
  if (staged_bytes(snapshot.id) == 0 && std::filesystem::exists(next, error)) {
    TRY_ASSIGN(const Index staged, applied_of(impl_->options, next_records_name));
    if (staged == snapshot.index) {  // An earlier call has already finished staging.
      impl_->staged = staged;
      return {};
    }
  }
  TRY_ASSIGN(const auto part, impl_->files.finish(snapshot));
  TRY(sys::remove_durably(next));
  TRY(sys::make_directory(next));
  TRY(sys::rename_durably(part, next / "data.mdb"));
  auto adopted = impl_->adopt(snapshot);
  if (!adopted) TRY(sys::remove_durably(next));
  impl_->staged = adopted ? snapshot.index : 0;
  return adopted;
}

Result<void> RecordStore::install(const SnapshotMeta& snapshot) {
  if (impl_->failed) return earlier_write_failed();
  TRY(impl_->flusher.flush_and_stop());
  return impl_->install(snapshot);
}

}  // namespace mainstay::store
