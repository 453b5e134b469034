#include "actors/storage/copier.hpp"

#include <utility>

#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::storage {

Copier::Copier(caf::actor_config& config, store::RecordStore& records,
               std::shared_ptr<const Listeners> listeners)
    : caf::event_based_actor{config}, records_{records}, listeners_{std::move(listeners)} {}

caf::behavior Copier::make_behavior() {
  kit::route_errors(*this, "copier");
  return {
      [this](CopySnapshot) { on_copy_snapshot(); },
      [this](const PruneSnapshots& request) { on_prune_snapshots(request); },
  };
}

void Copier::on_copy_snapshot() {
  sys::let_others_to_the_disk_first();
  listeners_->copied(SnapshotCopied{records_.copy_snapshot()});
}

// A failure is only logged, because the next start of the node removes leftover files.
void Copier::on_prune_snapshots(const PruneSnapshots& request) {
  if (const auto pruned = records_.prune_snapshots(request.kept); !pruned)
    log_warn("copier", "cannot remove an unused snapshot file: {}", to_string(pruned.error()));
}

}  // namespace mainstay::storage
