// The applier actor: the only thread that writes the record store. Applies what is queued, tells
// the replica and the gateway, syncs now and then, and has the log forgotten behind what is synced.
// It applies to memory, and the store's own thread writes the rows to the disk. Detached; a failure
// stops the process.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/storage/storage_api.hpp"
#include "runtime/metrics/node_metrics.hpp"
#include "runtime/replica/log_keeper.hpp"
#include "runtime/store/fatal.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::storage {

struct ApplierOptions {
  NodeId node;
  BootId boot;
  consensus::Membership membership;  // as of the applied index
  consensus::SnapshotMeta snapshot;  // the last one that was made here
  consensus::Index log_first = 1;
  std::uint64_t log_entries = 0;         // applied and still in the log, when the node starts
  std::uint64_t log_bytes = 0;           // what they take
  consensus::Index version_changed = 0;  // the last entry that changed the cluster's version
  replica::RetentionPolicy retention;
  Millis sync_every{1000};
  // Only tells when in that period it is this node's turn.
  std::function<std::uint64_t()> wall_millis = [] {
    return sys::millis_of(sys::system_clock().wall());
  };
  // Whoever held the log in the last life says so again within this time: until then all is held.
  Millis holds_return{0};
  std::function<void(consensus::Index, consensus::Term)> note_commit;  // May be empty.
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

 private:
  void on_apply_entries(ApplyEntries& request);
  void on_apply_queued();
  void on_install_snapshot(const InstallSnapshot& request);
  void on_snapshot_copied(SnapshotCopied& event);
  void on_snapshot_lost(const SnapshotLost& event);
  void on_sync_tick();

  Result<void> install(const consensus::SnapshotMeta& snapshot);
  void tell(store::ApplyResult result, bool jumped);
  void show_revision();
  void await_sync_tick();
  void maintain_log();
  bool keeps_rollback_point() const;
  void release_snapshot();
  void begin_copy();
  void withdraw();
  void offer(consensus::SnapshotMeta snapshot);
  void try_copy_later(const Error& why);
  void compact();
  void prune();
  void show_rollback_point();

  ApplierOptions options_;
  store::RecordStore& records_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<SharedState> shared_;
  const std::shared_ptr<const Listeners> listeners_;
  const store::FatalHandler fatal_;
  std::vector<consensus::Entry> queued_;
  consensus::Term term_ = 0;  // of the last applied entry
  replica::LogKeeper log_;
  MonotonicTime copy_began_;
  MonotonicTime next_copy_;            // not before
  MonotonicTime holds_from_;           // from then on only those count that were said
  MonotonicTime snapshot_used_until_;  // A member may fetch the snapshot file until then.
  bool lacks_space_ = false;           // The last copy did not fit on the disk.
  bool prune_due_ = false;             // There may be snapshot files that nobody needs.
};

}  // namespace mainstay::storage
