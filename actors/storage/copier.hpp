// The copier actor creates and removes snapshot files for the applier, which can thus keep applying
// entries. It has its own thread, because a snapshot copies all records. A disk failure stops the
// process. So does a failure of this actor, because the applier would wait forever for its
// response.
#pragma once

#include <memory>

#include <caf/event_based_actor.hpp>

#include "actors/storage/storage_api.hpp"
#include "runtime/replication/store/record_store.hpp"

namespace mainstay::storage {

class Copier final : public caf::event_based_actor {
 public:
  // `records` must outlive the actor.
  Copier(caf::actor_config& config, store::RecordStore& records,
         std::shared_ptr<const Listeners> listeners);

  caf::behavior make_behavior() override;
  const char* name() const override { return "copier"; }

 private:
  void on_copy_snapshot();
  void on_prune_snapshots(const PruneSnapshots& request);

  store::RecordStore& records_;
  const std::shared_ptr<const Listeners> listeners_;
};

}  // namespace mainstay::storage
