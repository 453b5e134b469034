// RecordStore keeps the tables of the record state machine in LMDB. The top of record_store.cpp and
// docs/formats/records.md describe the tables.
//
// One thread at a time applies log entries. Any number of threads may read through a ReadView. Each
// view must be short-lived and used by only one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "runtime/record/state.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/replication/consensus/types.hpp"
#include "runtime/replication/store/go_on.hpp"
#include "runtime/replication/store/usage.hpp"

namespace mainstay::store {

struct CopiedRecords;

// The default size of a memory table, which holds applied rows until they are written to LMDB. A
// node holds two such tables, and slow views can keep slightly more than four additional tables
// alive.
inline constexpr std::size_t memory_table_bytes_default = 18 << 20;

// A consistent view of the records at one point in time. Release it soon, because it pins LMDB's
// pages and the memory tables that it reads.
class ReadView {
 public:
  virtual ~ReadView() = default;
  virtual const record::StateReader& state() const = 0;
};

// The result of RecordStore::apply().
struct ApplyResult {
  std::vector<record::BatchOutcome> outcomes;  // The outcomes, in log order.
  struct Check {
    consensus::Index index = 0;
    Hash128 hash{};
  };
  // The state hash, which covers all records, at each EntryKind::check entry that this call
  // applied. The nodes compare these hashes to detect a diverged replica.
  std::vector<Check> checks;
  consensus::Index applied = 0;
  // True if index maintenance, row conversion or expiry is unfinished. This work advances only when
  // further entries are applied, even if they contain no writes.
  bool work_left = false;
  std::set<std::string, std::less<>> changed;  // The collections whose records were written.
};

// Selects when applied rows are written from memory to LMDB. Readers see the rows at once in either
// case. An LMDB commit copies every page that it touches, so flushing many entries together costs
// far less.
enum class Flush : std::uint8_t { at_once, later };

class RecordStore {
 public:
  struct Impl;
  explicit RecordStore(std::unique_ptr<Impl> impl);
  ~RecordStore();

  // Applies committed entries. Entries at or below the applied index are skipped, which happens
  // during replay after a crash. The result is not durable until sync() or a later checkpoint, and
  // the log replays it after a crash. Fails with `wrong_version` if an entry requires a later
  // release.
  Result<ApplyResult> apply(std::span<const consensus::Entry> entries, Flush when = Flush::at_once);
  // Writes all applied rows to LMDB, without a checkpoint. Same thread as apply().
  Result<void> flush();

  // version() returns the cluster version in force. newest_row_version() returns the highest
  // version whose format any row may have. The two can differ while rows are being converted. Both
  // are thread-safe.
  record::ClusterVersion version() const;
  record::ClusterVersion newest_row_version() const;

  consensus::Index applied() const;
  // Returns the last applied index that survives a power failure. The log may be compacted up to
  // this index.
  consensus::Index durable_applied() const;
  Result<void> sync();  // Makes applied() durable. Call it on the same thread as apply().
  // Starts to make applied() durable. Call it about once per second, on the same thread as apply().
  // Under load, only every fifth call has this effect. The call does not wait for the disk, so
  // durable_applied() advances later, and a later call returns any error.
  Result<void> sync_in_background();

  // Opens a view of all entries up to applied(). It waits for a flush only while slow views pin too
  // much memory. Fails with `busy` if all reader slots are taken.
  Result<std::unique_ptr<ReadView>> read() const;
  // Reads one record as of applied(). Thread-safe. Unlike read(), it never waits for a flush, but
  // it does wait while a snapshot is being installed. May fail with `busy`.
  Result<record::Lookup> look_up(std::string_view collection, std::string_view key) const;
  // Works like `look_up()`, but fails at once with `busy` if a snapshot is being installed or if
  // the record is larger than 16 KiB.
  Result<record::Lookup> glance(std::string_view collection, std::string_view key) const;

  // Writes a compacted copy of the records to <snapshots>/<id>.snap with its checksum, and syncs
  // it. The copy shows the state at its start, while entries continue to be applied. The caller
  // must fill in the membership as of the snapshot's index. The method is thread-safe, and waits
  // for any other copy to finish.
  //
  // Fails with `storage_full`, with `conflict` if no entry has been applied yet, or with `busy` if
  // a snapshot installation or end_copies() interrupts it.
  Result<consensus::SnapshotMeta> copy_snapshot();
  // Flushes and then calls copy_snapshot(). It must run on the applying thread, so that no entry is
  // applied meanwhile. `membership` is the membership as of the applied index.
  Result<consensus::SnapshotMeta> make_snapshot(const consensus::Membership& membership);
  // Aborts any running copy and prevents further copies, in preparation for closing the store.
  // Thread-safe.
  void end_copies();
  // Reads a chunk of a local snapshot file for a peer. Thread-safe. Fails with `not_found`, or with
  // `invalid_argument` if the offset is past the end.
  Result<std::string> read_snapshot_chunk(const std::string& id, std::uint64_t offset,
                                          std::size_t bytes_max) const;
  // Verifies a local snapshot file by reading it again. Fails with `corrupt`, with `not_found`, or
  // with `busy` after end_copies().
  Result<void> check_snapshot(const std::string& id) const;
  // Removes all local snapshot files except the snapshots of the indexes in `kept`. Thread-safe.
  Result<void> prune_snapshots(const std::vector<consensus::Index>& kept);
  // Returns how many bytes of disk space must be freed before the rest of this snapshot can be
  // received, or 0 if it fits. Thread-safe.
  Result<std::uint64_t> lacking_for(const consensus::SnapshotMeta& received) const;

  // Returns true if the file of a local snapshot still exists.
  bool holds_snapshot(const std::string& id) const;

  // The following methods receive (stage) a snapshot from a peer. Chunks must arrive in order from
  // offset 0. An interrupted transfer resumes at the offset that staged_bytes() returns.
  // finish_staging() verifies the size and the checksum, and that the copy opens as a record store
  // of this group at the expected index. The current records do not change until install().
  std::uint64_t staged_bytes(const std::string& id) const;
  Result<void> stage_chunk(const consensus::SnapshotMeta& snapshot, std::uint64_t offset,
                           std::string_view data);
  // Removes the staged data of snapshots up to index `applied`, because they will never be
  // installed. Call it on the same thread as the other staging methods.
  Result<void> drop_staged(consensus::Index applied);
  Result<void> finish_staging(const consensus::SnapshotMeta& snapshot);
  // Returns true if installing the staged snapshot would undo this node's last write. Call it after
  // finish_staging().
  Result<bool> staged_lacks_writes() const;
  // Replaces the current tables with the staged ones, by renaming the environment's directory and
  // syncing. Waits for open views to close. The log store must commit its Persist with `snapshot`
  // before this call. If a crash occurs between the two steps, opening the store repeats the
  // installation.
  Result<void> install(const consensus::SnapshotMeta& snapshot);

  // Recomputes the state hash from every row and compares it with the stored hash. Thread-safe.
  // Fails with `corrupt`, or with `busy` if `go_on` returns false or a snapshot installation begins
  // before the end.
  Result<void> scrub(const GoOn& go_on = always) const;

  // Returns the longest time that a view from read() has been open since the previous call,
  // including views that are still open. Copies and scrubs do not count. Thread-safe. LMDB cannot
  // reuse a page that an open view may read, so a long-lived view makes the file grow.
  Micros take_longest_view();

  std::uint64_t bytes_used() const;
  StoreUsage usage() const;

  // Durably binds the store to its cluster when the cluster is formed. NodeStore::form() calls this
  // method.
  Result<void> form(ClusterId cluster);

  // Only other classes in runtime/replication/store may call this method.
  Impl& impl() { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
