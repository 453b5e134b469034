// The adapter host of one site in the region simulator. Like a node's host, it runs the real
// exporter and a real delivery worker (Lane) whenever the region is allowed to run adapters.
// Counterpart is the simulated external system.
#pragma once

#include <optional>

#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "tests/sim/regions/counterpart.hpp"

namespace mainstay::sim::regions {

class HubHost {
 public:
  HubHost(Stage& stage, Site& site, Counterpart& counterpart);

  static void declare(Site& site);

  // Lets each worker take a few steps. Returns false if a worker died during a call.
  bool step();
  // Discards the workers, as when the process ends.
  void stop();
  // Returns whether the workers are running and had nothing to do in their last step.
  bool is_idle() const { return is_idle_; }
  // Returns whether the adapter is still verifying its state after a take-over.
  bool is_verifying() const;
  // Ends that verification, as an operator does to avoid waiting for the other region.
  void end_verification();
  // Handles the dead letters about operation keys, which block later operations for their orders.
  // Two primaries can use one key for different contents, so such dead letters are discarded.
  // Otherwise, a client has repeated a lost write, and the replay accepts the earlier operation.
  void resolve_key_conflicts();

 private:
  bool start();
  void update_verification();
  bool commit(std::vector<record::Action> actions);
  // Steps the worker. Returns whether it is idle, or nullopt if it has ended.
  template <class Worker>
  std::optional<bool> drive(Worker& worker);

  Stage& stage_;
  Site& site_;
  Counterpart& counterpart_;
  const integration::AdapterDefinition& definition_;
  integration::AdapterEpoch epoch_;
  record::Version term_ = 0;
  bool has_take_over_ = false;
  bool is_idle_ = false;
  std::optional<integration::Exporter> exporter_;
  std::optional<integration::Lane> lane_;
};

}  // namespace mainstay::sim::regions
