// The messages and the shared state of the storage actors. Each of these actors has its own thread,
// because it may block on the disk.
//
//   log_writer   The only writer of the log. It writes all queued requests in one commit.
//   applier      The only writer of the record store. It also syncs it and installs snapshots.
//   copier       Creates and removes snapshot files while the applier continues.
//   snapshots    Sends and receives snapshots in chunks, and monitors the free disk space.
//   scrubber     Periodically verifies all stored data.
//
// Any storage error goes to the FatalHandler, which ends the process (guarantee P7 in
// docs/guarantees.md).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "actors/storage/log_holds.hpp"
#include "actors/storage/served_snapshots.hpp"
#include "runtime/cluster/watches.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::storage {

// Asks the log writer to store Raft state durably. The replica then receives a PersistDone, which
// may cover several requests. Requests complete in order.
struct WritePersist {
  consensus::Persist persist;
};
// Notifies the replica that every WritePersist up to this sequence number is durable.
struct PersistDone {
  std::uint64_t sequence = 0;
};
// Asks the log writer to offer this snapshot to peers, and then to discard the log up to `to` in
// small steps.
struct CompactLog {
  consensus::SnapshotMeta snapshot;
  consensus::Index to = 0;
};

// Asks the log writer to stop offering this snapshot to peers.
struct WithdrawSnapshot {
  std::string id;
};

// Asks the applier to apply these entries, which directly follow the entries that it received
// before.
struct ApplyEntries {
  std::vector<consensus::Entry> entries;
};
// Asks the applier to switch the record store to this snapshot. The log store has already switched.
struct InstallSnapshot {
  consensus::SnapshotMeta snapshot;
};
// Notifies the replica of the applied index, and of the state hashes computed on the way.
// `work_left` means that the state machine has background work, which even an empty log entry would
// advance.
struct AppliedUpTo {
  consensus::Index index = 0;
  std::vector<store::ApplyResult::Check> checks;
  bool work_left = false;
};
// Notifies the gateway of the applied index, and of the outcomes of this node's own batches.
// `jumped` means that a snapshot installation has skipped entries.
struct OwnOutcomes {
  consensus::Index index = 0;
  consensus::Term term = 0;
  std::vector<record::BatchOutcome> outcomes;
  bool jumped = false;
};

// Asks the snapshots actor to fetch this snapshot from `source` and store it for installation. The
// replica then receives a SnapshotPulled. Chunks and chunk requests arrive as
// peer_link::FrameReceived.
struct PullSnapshot {
  consensus::SnapshotMeta snapshot;
  NodeId source;
};
struct SnapshotPulled {
  consensus::SnapshotMeta snapshot;
  bool ok = false;
  bool lacks_writes = false;  // Installing it would undo writes that this node has applied.
};
// Asks the scrubber to verify a snapshot file after a member's transfer of it has failed. A
// corrupted file results in SnapshotLost. If the file is intact, the scrubber goes on to verify
// this node's log and records. With an empty `id`, it verifies only the log and the records, for
// example after a snapshot installation.
struct CheckSnapshot {
  std::string id;
};
// Notifies the replica that a scrub has finished. `whole` is true if the data is intact.
struct Scrubbed {
  bool whole = false;
};
// Asks the copier to make a snapshot of the applied state. The applier then receives a
// SnapshotCopied, whose snapshot has no membership yet.
struct CopySnapshot {};
struct SnapshotCopied {
  Result<consensus::SnapshotMeta> snapshot;
};
// Asks the copier to remove all snapshot files except the snapshots at these log indexes.
struct PruneSnapshots {
  std::vector<consensus::Index> kept;
};
// Notifies the applier that this snapshot's file is missing or corrupted.
struct SnapshotLost {
  std::string id;
};
// Timers and other messages that the actors send to themselves.
struct WriteQueued {};   // Makes the log writer commit its queued requests.
struct ApplyQueued {};   // Makes the applier apply its queued entries.
struct CompactStep {};   // Makes the log writer discard the next part of the log.
struct SyncTick {};      // Makes the applier sync the records and compact the log.
struct SnapshotTick {};  // Makes the snapshots actor check timeouts and free space.
struct ScrubTick {};     // Makes the scrubber verify the stored data.

// Whether a node could rebuild its records after a rollback to the previous release. That needs
// either the entire log, or a snapshot file and the log after it.
enum class RollbackPoint : std::uint8_t { ready, missing, no_space };

// The state that the storage actors share with all threads, without messages. The fields are
// grouped by the actor that writes them.
struct SharedState {
  // Written by the applier.
  std::atomic<std::uint64_t> applied{0};
  std::atomic<std::uint64_t> durable_applied{0};  // The applied index that has been synced to disk.
  std::atomic<std::uint64_t> revision{0};
  // The stored cluster time, updated periodically.
  std::atomic<std::uint64_t> replicated_millis{0};
  // These values belong to the stored cluster time too, and are updated with it. They hold the
  // longest span that this time has recently skipped, and the revision of the last `mainstay time
  // reset`.
  std::atomic<std::uint64_t> time_gap_from{0}, time_gap_until{0}, time_reset{0};
  std::atomic<record::ClusterVersion> version{record::newest_version()};  // The cluster version.
  // Written by the snapshots actor.
  std::atomic<std::uint64_t> disk_free{0};
  std::atomic<std::uint64_t> disk_total{0};  // The size of the file system.
  std::atomic<std::uint64_t> log_bytes{0};   // The size of the log's file.
  // The bytes in use in that file. The log writer updates this too.
  std::atomic<std::uint64_t> log_used{0};
  std::atomic<std::uint64_t> record_bytes{0};  // The size of the record store's file.
  std::atomic<bool> disk_low{false};
  // Written by the replica.
  std::atomic<std::uint64_t> needed_from{0};  // The first entry that a lagging member needs.
  std::atomic<bool> snapshot_wanted{false};   // A member cannot catch up without a snapshot.
  std::atomic<bool> processor_short{false};   // The CPU has been overloaded for some seconds.
  // True after this node has found corrupted data, until its data has been verified or replaced.
  // Meanwhile it neither serves requests nor applies entries. The node sets the initial value
  // before the replica starts.
  std::atomic<bool> suspect{false};
  // Written by the upgrader, with initial values from the node. `upgrading` is true while the
  // cluster moves to another release. `on_trial` is true while this node runs that release but
  // could still be rolled back. While either is true, the node keeps the snapshot and the log from
  // which the previous release can rebuild the records.
  std::atomic<bool> upgrading{false}, on_trial{false};
  // The upgrader sets this while an open upgrade plan is going to switch this node to another
  // release.
  std::atomic<bool> upgrade_ahead{false};
  std::atomic<RollbackPoint> rollback_point{RollbackPoint::ready};  // Written by the applier.
  // The replica sets this if this node's records may differ from the leader's. The node then sends
  // its rows to no peer.
  std::atomic<bool> records_doubted{false};
  // The log writer stores here when the current durable write began, in nanoseconds of the
  // monotonic clock. It is 0 if no write is in progress.
  std::atomic<std::int64_t> log_write_began{0};
  // The duration of the slowest durable write. The log writer raises it, and its reader resets it
  // to 0.
  std::atomic<std::int64_t> log_write_slowest_ns{0};
  // The node sets this when it stops, so that long-running work is abandoned.
  std::atomic<bool> stopping{false};
  ServedSnapshots served;    // Written by the snapshots actor.
  LogHolds holds;            // Written by the services and other users that need old log entries.
  cluster::Watches watches;  // The applier notifies these watchers of writes to their collections.
};

// The callbacks through which the storage actors report their results. The node sets them. They may
// be called from any thread and never block.
struct Listeners {
  std::function<void(PersistDone)> persisted;
  std::function<void(AppliedUpTo)> applied;
  std::function<void(OwnOutcomes)> outcomes;
  std::function<void(SnapshotPulled)> pulled;
  std::function<void(SnapshotCopied)> copied;
  std::function<void(SnapshotLost)> lost;
  std::function<void(CheckSnapshot)> check;
  std::function<void(Scrubbed)> scrubbed;
  std::function<void(NodeId to, wire::Body body)> send;  // Sends a frame to a peer.
};

}  // namespace mainstay::storage

MAINSTAY_BEGIN_MESSAGES(storage)
MAINSTAY_MESSAGE(storage, mainstay::storage::AppliedUpTo)
MAINSTAY_MESSAGE(storage, mainstay::storage::ApplyEntries)
MAINSTAY_MESSAGE(storage, mainstay::storage::ApplyQueued)
MAINSTAY_MESSAGE(storage, mainstay::storage::CheckSnapshot)
MAINSTAY_MESSAGE(storage, mainstay::storage::CompactLog)
MAINSTAY_MESSAGE(storage, mainstay::storage::CompactStep)
MAINSTAY_MESSAGE(storage, mainstay::storage::CopySnapshot)
MAINSTAY_MESSAGE(storage, mainstay::storage::InstallSnapshot)
MAINSTAY_MESSAGE(storage, mainstay::storage::OwnOutcomes)
MAINSTAY_MESSAGE(storage, mainstay::storage::PersistDone)
MAINSTAY_MESSAGE(storage, mainstay::storage::PruneSnapshots)
MAINSTAY_MESSAGE(storage, mainstay::storage::PullSnapshot)
MAINSTAY_MESSAGE(storage, mainstay::storage::ScrubTick)
MAINSTAY_MESSAGE(storage, mainstay::storage::Scrubbed)
MAINSTAY_MESSAGE(storage, mainstay::storage::SnapshotCopied)
MAINSTAY_MESSAGE(storage, mainstay::storage::SnapshotLost)
MAINSTAY_MESSAGE(storage, mainstay::storage::SnapshotPulled)
MAINSTAY_MESSAGE(storage, mainstay::storage::SnapshotTick)
MAINSTAY_MESSAGE(storage, mainstay::storage::SyncTick)
MAINSTAY_MESSAGE(storage, mainstay::storage::WithdrawSnapshot)
MAINSTAY_MESSAGE(storage, mainstay::storage::WritePersist)
MAINSTAY_MESSAGE(storage, mainstay::storage::WriteQueued)
MAINSTAY_END_MESSAGES(storage)
