// The scrubber actor periodically rereads all stored data and verifies it against its checksums and
// the state hash (a hash of all records). This is needed because the incrementally updated hash
// cannot detect a bit that flips on disk.
//
// The node does not repair corruption by itself. After the scrubber has found corruption, the node
// reports a different state hash, and the majority decides which node is right (guarantee P6 in
// docs/guarantees.md). The actor has its own thread, because it reads all data from disk.
#pragma once

#include <memory>

#include <caf/event_based_actor.hpp>

#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::storage {

class Scrubber final : public caf::event_based_actor {
 public:
  // `store` and `metrics` must outlive the actor.
  Scrubber(caf::actor_config& config, Millis every, store::NodeStore& store,
           metrics::NodeMetrics& metrics, std::shared_ptr<SharedState> shared,
           std::shared_ptr<const Listeners> listeners);

  caf::behavior make_behavior() override;
  const char* name() const override { return "scrubber"; }

 private:
  void on_scrub_tick();
  void on_check_snapshot(const CheckSnapshot& request);
  // Verifies the log and the records once. Returns false if it was interrupted.
  bool scrub();
  void clear_damage_marker();

  const Millis every_;
  store::NodeStore& store_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<SharedState> shared_;
  const std::shared_ptr<const Listeners> listeners_;
  Millis put_off_{0};  // How long the due scrub has been postponed so far.
};

}  // namespace mainstay::storage
