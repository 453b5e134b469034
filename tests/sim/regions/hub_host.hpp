// The adapter host of one site in the region simulator. It runs the real exporter and a real lane
// whenever the region may act, as the node's host does.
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
  // The process has ended.
  void stop();
  // Whether the workers run and had nothing to do in their last step.
  bool is_idle() const { return is_idle_; }
  bool is_in_doubt() const;
  // What an operator does who does not want to wait for the other region.
  void end_doubt();
  // Two primaries can use one key for different contents. The resulting dead letter holds up its
  // order until an operator decides.
  void discard_key_conflicts();

 private:
  bool start();
  void tend_doubt();
  bool commit(std::vector<record::Action> actions);
  // Returns whether the worker is idle, or nothing if it has ended.
  template <class Worker>
  std::optional<bool> drive(Worker& worker);

  Stage& stage_;
  Site& site_;
  Counterpart& counterpart_;
  const integration::AdapterDefinition& definition_;
  integration::Tenure tenure_;
  record::Version term_ = 0;
  bool has_take_over_ = false;
  bool is_idle_ = false;
  std::optional<integration::Exporter> exporter_;
  std::optional<integration::Lane> lane_;
};

}  // namespace mainstay::sim::regions
