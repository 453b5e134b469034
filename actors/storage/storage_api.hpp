// What the storage actors say and understand. All of them are detached: they are the threads that
// may block on the disk.
//   log_writer   the only writer of the log; one durable commit for everything that is queued
//   applier      the only writer of the record store; syncs it, installs snapshots
//   copier       makes and removes snapshot files while the applier goes on
//   snapshots    sends and receives snapshots in chunks, watches the free space
//   scrubber     reads everything that is stored again, once in a while
// Any storage error goes to the FatalHandler, which ends the process (promise P7).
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
#include "runtime/consensus/core.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/wire/frame.hpp"

namespace mainstay::storage {

// To the log_writer: make this durable. Answered to the replica by PersistDone, in order, several
// at once.
struct WritePersist {
  consensus::Persist persist;
};
// To the replica: every WritePersist up to this mark sequence is durable.
struct PersistDone {
  std::uint64_t sequence = 0;
};
// To the log_writer: publish this snapshot for peers, then forget the log up to `to`, a piece at a
// time.
struct CompactLog {
  consensus::SnapshotMeta snapshot;
  consensus::Index to = 0;
};

// To the log_writer: offer this snapshot to nobody any more.
struct WithdrawSnapshot {
  std::string id;
};

// To the applier: apply these, they follow what it was given before.
struct ApplyEntries {
  std::vector<consensus::Entry> entries;
};
// To the applier: the log store has switched to this snapshot; switch the record store too.
struct InstallSnapshot {
  consensus::SnapshotMeta snapshot;
};
// To the replica: applied up to here, with the state hashes taken on the way. `work_left`: more
// entries are of use, also without anything in them.
struct AppliedUpTo {
  consensus::Index index = 0;
  std::vector<store::ApplyResult::Check> checks;
  bool work_left = false;
};
// To the gateway: applied up to here, with the outcomes of this node's own batches. `jumped`: a
// snapshot skipped entries.
struct OwnOutcomes {
  consensus::Index index = 0;
  consensus::Term term = 0;
  std::vector<record::BatchOutcome> outcomes;
  bool jumped = false;
};

// To the snapshots actor: fetch this from `source` and stage it. Answered to the replica by
// SnapshotPulled. Chunks and requests for chunks come as peer_link::FrameReceived.
struct PullSnapshot {
  consensus::SnapshotMeta snapshot;
  NodeId source;
};
struct SnapshotPulled {
  consensus::SnapshotMeta snapshot;
  bool ok = false;
  bool lacks_writes = false;  // Installing it would undo writes that this node has applied.
};
// To the scrubber: a member fetched this snapshot in vain. If its file is not what it was, that is
// SnapshotLost; else what it was made of may be damaged, and is read. No id: one was installed
// here, and what it brought is read.
struct CheckSnapshot {
  std::string id;
};
// To the replica: everything was read, and it is what was written, or it is not.
struct Scrubbed {
  bool whole = false;
};
// To the copier: make a snapshot of what is applied. Answered to the applier by SnapshotCopied,
// whose snapshot has no membership yet.
struct CopySnapshot {};
struct SnapshotCopied {
  Result<consensus::SnapshotMeta> snapshot;
};
// To the copier: remove all snapshot files except those of these entries.
struct PruneSnapshots {
  std::vector<consensus::Index> kept;
};
// To the applier: the file of this snapshot is gone or not what it was.
struct SnapshotLost {
  std::string id;
};
// Timers and self-messages.
struct WriteQueued {};   // log_writer: everything that was in the mailbox has been taken in
struct ApplyQueued {};   // applier: the same
struct ReaderWaits {};   // unused; earlier releases declared it
struct CompactStep {};   // log_writer: go on forgetting
struct SyncTick {};      // applier: make applied durable, forget old log entries
struct SnapshotTick {};  // snapshots: time-outs of chunks, free space
struct ScrubTick {};     // scrubber: read everything again

// Whether a node could compute its records anew after the rollback of a release. That needs the
// whole log, or a snapshot file and the log after it.
enum class RollbackPoint : std::uint8_t { ready, missing, no_space };

// What the storage actors show to everyone, without messages. Whoever writes a member stands before
// it.
struct SharedState {
  std::atomic<std::uint64_t> applied{0};            // applier
  std::atomic<std::uint64_t> durable_applied{0};    // applier
  std::atomic<std::uint64_t> revision{0};           // applier
  std::atomic<std::uint64_t> replicated_millis{0};  // applier, every now and then
  // applier, every now and then: see replica::StoredTime
  std::atomic<std::uint64_t> time_gap_from{0}, time_gap_until{0}, time_reset{0};
  std::atomic<record::ClusterVersion> version{1};  // applier: of the cluster
  std::atomic<std::uint64_t> disk_free{0};         // snapshots
  std::atomic<std::uint64_t> disk_total{0};        // snapshots: size of the file system
  std::atomic<std::uint64_t> log_bytes{0};         // snapshots: on disk
  std::atomic<std::uint64_t> log_used{0};          // snapshots: of these, what holds something
  std::atomic<std::uint64_t> record_bytes{0};      // snapshots: on disk
  std::atomic<bool> disk_low{false};               // snapshots
  std::atomic<std::uint64_t> needed_from{0};       // replica: a member is being fed from here
  std::atomic<bool> snapshot_wanted{false};        // replica: a member cannot be fed without one
  std::atomic<bool> processor_short{false};        // replica: for some seconds
  // replica, and the node before that starts: this node met damage and neither serves nor applies
  // (replica::DriverOptions::suspect)
  std::atomic<bool> suspect{false};
  // upgrader, and the node before that starts: the nodes go to another release; this one has it on
  // trial, and keeps the snapshot and the log with which the last one can compute the records anew
  std::atomic<bool> upgrading{false}, on_trial{false};
  // upgrader: an open plan is going to put another release on trial here
  std::atomic<bool> upgrade_ahead{false};
  std::atomic<RollbackPoint> rollback_point{RollbackPoint::ready};  // applier
  // replica: this node's records may differ from the leader's, so it sends its rows to nobody
  std::atomic<bool> records_doubted{false};
  // log_writer: the durable write under way, as nanoseconds of the monotonic clock; 0: none
  std::atomic<std::int64_t> log_write_began{0};
  // log_writer: the longest of them; whoever looks takes it away
  std::atomic<std::int64_t> log_write_slowest_ns{0};
  // node: it ends; work of minutes is given up
  std::atomic<bool> stopping{false};
  ServedSnapshots served;    // snapshots
  LogHolds holds;            // whoever needs the log: services
  cluster::Watches watches;  // whoever waits for writes to a collection; the applier notifies
};

// Who hears of the storage actors' work: set by the node, callable from any thread, never blocks.
struct Listeners {
  std::function<void(PersistDone)> persisted;
  std::function<void(AppliedUpTo)> applied;
  std::function<void(OwnOutcomes)> outcomes;
  std::function<void(SnapshotPulled)> pulled;
  std::function<void(SnapshotCopied)> copied;
  std::function<void(SnapshotLost)> lost;
  std::function<void(CheckSnapshot)> check;
  std::function<void(Scrubbed)> scrubbed;
  std::function<void(NodeId to, wire::Body body)> send;  // to a peer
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
MAINSTAY_MESSAGE(storage, mainstay::storage::ReaderWaits)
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
