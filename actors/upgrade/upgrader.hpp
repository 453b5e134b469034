// Brings this node to the release that the upgrade's record names for it, says what the node runs,
// and, while the node leads, takes the upgrade from one step to the next
// (runtime/upgrade/plan.hpp). Does nothing on a node that runs without the starter. Detached: it
// asks the cluster and waits.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "actors/storage/storage_api.hpp"
#include "actors/upgrade/prober.hpp"
#include "actors/upgrade/rehearser.hpp"
#include "actors/upgrade/shadow_reader.hpp"
#include "actors/upgrade/workload_watch.hpp"
#include "runtime/api/backend.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/metrics/node_metrics.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/upgrade/installation.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::upgrader {

// Timer: looks what there is to do.
struct UpgradeTick {};

// Pointers outlive the actor.
struct Parts {
  NodeId node;
  api::Backend* backend = nullptr;
  const sys::Clock* clock = nullptr;
  metrics::NodeMetrics* metrics = nullptr;
  upgrade::Installation* installation = nullptr;
  std::function<void()> start_again;  // drains, ends, and starts what was chosen
  std::shared_ptr<storage::SharedState> storage;
  store::NodeStore* store = nullptr;
  // Ends the actor's waits for the cluster, during which it cannot read a request to stop.
  std::shared_ptr<const std::atomic<bool>> node_stopping =
      std::make_shared<std::atomic<bool>>(false);
};

class Upgrader final : public caf::event_based_actor {
 public:
  Upgrader(caf::actor_config& config, Parts parts);

  caf::behavior make_behavior() override;
  const char* name() const override { return "upgrader"; }
  void on_exit() override;

 private:
  void on_upgrade_tick();
  bool is_up_to_date();
  void look_at_readiness();
  Result<void> look();
  void obey(const upgrade::Plan& plan, const upgrade::Choice& choice);
  void take_windows_over(const upgrade::Plan& plan);
  void measure(const upgrade::Plan& plan);
  void rehearse(const upgrade::Plan& plan);
  Result<void> watch_workloads(const upgrade::Plan& plan);
  Result<void> compare_answers(const upgrade::Plan& plan);
  Result<void> tell_leaving(const upgrade::Plan& plan);
  static bool is_kept(const Result<void>& change);
  void leave();
  void return_alone();
  Result<void> tell(const std::optional<upgrade::Plan>& plan);
  Result<void> write_self();
  Result<void> conduct(const upgrade::Plan& plan);
  Result<void> change(const std::function<std::optional<upgrade::Plan>(const upgrade::Plan&)>& to);
  Result<void> set_version(const upgrade::Plan& plan, record::ClusterVersion version);
  upgrade::Facts facts();
  std::optional<json::Value> row(const std::string& key) const;
  Result<void> write(record::Command command);

  const Parts parts_;
  const std::shared_ptr<std::atomic<bool>> up_to_date_ = std::make_shared<std::atomic<bool>>(false);
  cluster::NodePort port_;
  bool declared_ = false;
  bool leaving_ = false;
  std::string trouble_;
  upgrade::Host self_;
  Prober prober_;
  ShadowReader shadow_reader_;
  std::optional<Rehearser> rehearser_;
  WorkloadWatch workloads_;
  MonotonicTime workloads_watched_{};
  // When it was otherwise last; zero: never.
  MonotonicTime unready_since_{}, serves_since_{}, leader_seen_{}, leads_since_{}, version_asked_{};
  std::map<NodeId, MonotonicTime> heard_;
  std::map<std::uint64_t, MonotonicTime> ready_seen_;  // or silent
};

}  // namespace mainstay::upgrader

MAINSTAY_OWN_MESSAGE(mainstay::upgrader::UpgradeTick)
