// The applier actor applies committed log entries. It is the only writer of the record store, and
// reports the results to the replica and the gateway. It applies entries to memory, and the store's
// background thread writes the rows to disk. The applier periodically syncs the store, and then
// asks the log writer to discard entries that are no longer needed.
//
// It also decides when the copier actor copies the records to a snapshot file. Such a file exists
// only while a lagging member or an upgrade needs it. During an upgrade, the node keeps a rollback
// point, which is either the entire log, or a snapshot and the log after it. The previous release
// can rebuild the records from that.
//
// The actor has its own thread. Only a small entry that finds the actor idle is applied on the
// network thread, which saves a lone write two thread switches. If it fails, the process stops.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/net/http/loop_share.hpp"
#include "runtime/replication/replica/log_keeper.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::storage {

struct ApplierOptions {
  NodeId node;
  BootId boot;
  consensus::Membership membership;  // The membership at the applied index.
  consensus::SnapshotMeta snapshot;  // The last snapshot that this node made.
  consensus::Index log_first = 1;
  std::uint64_t log_entries = 0;         // The number of applied entries in the log at startup.
  std::uint64_t log_bytes = 0;           // The size of those entries.
  consensus::Index version_changed = 0;  // The index of the last change of the cluster version.
  replica::RetentionPolicy retention;
  Millis sync_every{1000};
  // Used only to give each node a different offset within the `sync_every` period.
  std::function<std::uint64_t()> wall_millis = [] {
    return sys::millis_of(sys::system_clock().wall());
  };
  // The entire log is kept for this long after startup. A service that needs old entries protects
  // them with a hold, and this gives the services time to register their holds again.
  Millis holds_return{0};
  // Records the index and term of the last applied entry for recovery after a crash. May be empty.
  std::function<void(consensus::Index, consensus::Term)> note_commit;
  caf::actor log_writer;
  caf::actor copier;
};

class Applier final : public caf::event_based_actor {
 public:
  // `records`, `metrics` must outlive the actor.
  Applier(caf::actor_config& config, ApplierOptions options, store::RecordStore& records,
          metrics::NodeMetrics& metrics, std::shared_ptr<SharedState> shared,
          std::shared_ptr<const Listeners> listeners, store::FatalHandler fatal);

  caf::behavior make_behavior() override;
  const char* name() const override { return "applier"; }
  void on_exit() override;
  resume_result resume(caf::execution_unit* unit, std::size_t messages_max) override;

  // Has the entries applied, either by sending them to `applier` or on the calling thread. Only the
  // replica may call this. It must also be the only sender of ApplyEntries and InstallSnapshot.
  static void deliver(const caf::actor& applier, ApplyEntries request);

 private:
  // Locks `owner_` and returns true if the network thread may apply the entries now.
  bool claim_for(const ApplyEntries& request);
  // Applies the entries on the network thread, and unlocks `owner_`.
  void apply_claimed(const std::vector<consensus::Entry>& entries);
  void on_apply_entries(ApplyEntries& request);
  void on_apply_queued();
  void on_install_snapshot(const InstallSnapshot& request);
  void on_snapshot_copied(SnapshotCopied& event);
  void on_snapshot_lost(const SnapshotLost& event);
  void on_sync_tick();

  void apply(const std::vector<consensus::Entry>& entries);
  Result<void> install(const consensus::SnapshotMeta& snapshot);
  // Reports applied entries. `jumped` means that a snapshot installation has skipped entries.
  void publish_result(store::ApplyResult result, bool jumped);
  // Copies the record store's revision and stored cluster time to `shared_`.
  void show_revision();
  // Schedules the next SyncTick.
  void await_sync_tick();
  // Discards log entries and snapshot files that are no longer needed, and starts a snapshot copy
  // if one is needed.
  void maintain_log();
  bool keeps_rollback_point() const;
  // Calls withdraw() if the current snapshot is no longer needed or usable.
  void release_snapshot();
  // Asks the copier for a snapshot file, unless the data is suspect or a failed copy was recent.
  void begin_copy();
  // withdraw() stops offering the current snapshot to peers, and offer() starts offering one.
  void withdraw();
  void offer(consensus::SnapshotMeta snapshot);
  // Handles a failed snapshot copy, by postponing the next copy or by stopping the process.
  void try_copy_later(const Error& why);
  // Asks the log writer to discard the entries that are no longer needed.
  void compact();
  // Asks the copier to remove the snapshot files that are no longer used.
  void prune();
  // Publishes whether this node has a rollback point, which is the snapshot and log from which the
  // previous release could rebuild the records.
  void show_rollback_point();

  // The thread that holds this mutex owns the following members and may write to the record store.
  // The actor's thread holds it whenever it handles messages.
  std::mutex owner_;
  // Limits the share of the network thread's time that applying may take.
  http::LoopShare network_share_;
  ApplierOptions options_;
  store::RecordStore& records_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<SharedState> shared_;
  const std::shared_ptr<const Listeners> listeners_;
  const store::FatalHandler fatal_;
  // The committed entries that have arrived and are not applied yet.
  std::vector<consensus::Entry> queued_;
  consensus::Term term_ = 0;  // The term of the last applied entry.
  // Decides how much of the log to keep, and tracks the current snapshot. It does no I/O.
  replica::LogKeeper log_;
  MonotonicTime copy_began_;
  MonotonicTime next_copy_;  // The earliest time for the next snapshot copy.
  // The entire log is kept until this time. After it, a service must have registered a hold to keep
  // old entries from being discarded.
  MonotonicTime keep_whole_log_until_;
  MonotonicTime snapshot_used_until_;  // A member may fetch the snapshot file until then.
  bool lacks_space_ = false;           // The last copy did not fit on the disk.
  bool prune_due_ = false;             // There may be unused snapshot files.
};

}  // namespace mainstay::storage
