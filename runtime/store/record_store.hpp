// The record state machine's tables in LMDB. Grammar of its tables: on top of record_store.cpp and
// docs/formats/records.md. One thread applies; any number of threads read through ReadView, each
// view used by one thread and short-lived.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "runtime/consensus/types.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/store/go_on.hpp"
#include "runtime/store/usage.hpp"

namespace mainstay::store {

struct CopiedRecords;

// A node holds two such tables, and slow views can keep a little more than four others alive.
inline constexpr std::size_t memory_table_bytes_default = 18 << 20;

// A consistent moment. Keep it short: it pins LMDB's pages and the memory tables of that moment.
class ReadView {
 public:
  virtual ~ReadView() = default;
  virtual const record::StateReader& state() const = 0;
};

struct ApplyResult {
  std::vector<record::BatchOutcome> outcomes;  // in log order
  struct Check {
    consensus::Index index = 0;
    Hash128 hash{};
  };
  std::vector<Check> checks;  // state hashes at the EntryKind::check entries of this call
  consensus::Index applied = 0;
  bool work_left = false;  // indexes or conversions that go on with each entry, whatever is in it
  std::set<std::string, std::less<>> changed;  // the collections whose records were written
};

// When applied rows go from memory to LMDB. Readers see them at once in either case. A commit
// copies every page that it touches, so flushing many entries together costs far less.
enum class Flush : std::uint8_t { at_once, later, when_read = later };
using Visibility = Flush;  // This name and `when_read` are those of earlier releases.

class RecordStore {
 public:
  struct Impl;
  explicit RecordStore(std::unique_ptr<Impl> impl);
  ~RecordStore();

  // Applies committed entries; entries at or below the applied index are skipped (replay after a
  // crash). Not synced: sync() or a later checkpoint makes it durable; the log replays the rest.
  // Errors: wrong_version: only a later release can go on from here.
  Result<ApplyResult> apply(std::span<const consensus::Entry> entries, Flush when = Flush::at_once);
  // Writes all applied rows to LMDB, without a checkpoint. Same thread as apply().
  Result<void> flush();
  Result<void> make_visible() { return flush(); }  // The name in earlier releases.
  void on_awaited(const std::function<void()>&) {
  }  // For code of earlier releases. Readers see applied rows without it.

  // The version of the cluster in force, and the newest that rows have the form of: another one
  // while they are converted. Any thread.
  record::ClusterVersion version() const;
  record::ClusterVersion newest_row_version() const;

  consensus::Index applied() const;
  // survives a power cut; the log may be compacted up to here
  consensus::Index durable_applied() const;
  Result<void> sync();  // makes applied() durable; same thread as apply()
  // Call this about once per second, on the thread of apply(). It begins to make applied() durable,
  // under load only at every fifth call. It does not wait for the disk: durable_applied() moves on
  // later, and a later call returns any error.
  Result<void> sync_in_background();

  // Shows everything up to applied(). It waits for a flush only while slow views pin too much
  // memory. Fails with busy when all reader slots are taken.
  Result<std::unique_ptr<ReadView>> read() const;
  // One record, as applied() says; any thread. Unlike read() it never waits for a flush, but it
  // does wait while a snapshot is installed. Errors: busy.
  Result<record::Lookup> look_up(std::string_view collection, std::string_view key) const;
  // The same, but busy at once while a snapshot is installed, and for a record above 16 KiB.
  Result<record::Lookup> glance(std::string_view collection, std::string_view key) const;

  // Writes a compacting copy of what is applied when it begins to <snapshots>/<id>.snap with its
  // checksum, synced, while the records go on. The membership as of the snapshot's index is for the
  // caller to fill in. Any thread; waits for another copy. Errors: storage_full, busy (gave way to
  // an installation, or to end_copies()), conflict (nothing is applied yet).
  Result<consensus::SnapshotMeta> copy_snapshot();
  // The same on the applying thread, which knows that nothing is applied meanwhile. `membership` is
  // the one as of the applied index.
  Result<consensus::SnapshotMeta> make_snapshot(const consensus::Membership& membership);
  // The store closes soon: a copy under way ends, no other one begins. Any thread.
  void end_copies();
  // A piece of a snapshot file made here, for a peer. Thread-safe. Errors: not_found,
  // invalid_argument (offset past the end).
  Result<std::string> read_snapshot_chunk(const std::string& id, std::uint64_t offset,
                                          std::size_t bytes_max) const;
  // Reads a snapshot file made here again. Errors: corrupt; not_found; busy (as copy_snapshot()).
  Result<void> check_snapshot(const std::string& id) const;
  // Removes all snapshot files made here but those of these entries. Any thread.
  Result<void> prune_snapshots(const std::vector<consensus::Index>& kept);
  // Bytes to be freed on the disk before the rest of this snapshot fits; 0: it does. Any thread.
  Result<std::uint64_t> lacking_for(const consensus::SnapshotMeta& received) const;

  // Whether the file of a snapshot made here is still there.
  bool holds_snapshot(const std::string& id) const;

  // Receiving: chunks in order from 0; resumable: staged_bytes(id) says where to go on. finish
  // verifies size, checksum and that the copy opens as a record store of this group at the promised
  // index; nothing of the current state changes yet.
  std::uint64_t staged_bytes(const std::string& id) const;
  Result<void> stage_chunk(const consensus::SnapshotMeta& snapshot, std::uint64_t offset,
                           std::string_view data);
  // Removes what was staged of snapshots up to this entry: nobody installs them any more. The same
  // thread as the others.
  Result<void> drop_staged(consensus::Index applied);
  Result<void> finish_staging(const consensus::SnapshotMeta& snapshot);
  // After finish_staging(): whether installing the snapshot would undo this node's last write.
  Result<bool> staged_lacks_writes() const;
  // Replaces the current tables by the staged ones; one durable switch (rename of the environment
  // directory + sync). Waits for open views. Order with the log: the log store's Persist with
  // `snapshot` is committed BEFORE this; open() repeats this step if a crash came between.
  Result<void> install(const consensus::SnapshotMeta& snapshot);

  // Recomputes the state hash from every row and compares. Errors: corrupt; busy when `go_on` said
  // no, or an installation began, before all was read. Any thread.
  Result<void> scrub(const GoOn& go_on = always) const;

  // How long a view that read() gave was, or has been, open at most since this was asked before;
  // not copies and scrubs. Any thread. LMDB gives no page back that an open view may read, so that
  // a long one makes the file grow.
  Micros take_longest_view();

  std::uint64_t bytes_used() const;
  StoreUsage usage() const;

  // Binds an unformed store to its cluster, durably. For NodeStore::form().
  Result<void> form(ClusterId cluster);

  // For the other classes of runtime/store.
  Impl& impl() { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
