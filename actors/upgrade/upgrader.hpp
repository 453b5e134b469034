// The upgrader actor switches this node to the release that the upgrade plan assigns to it, and
// reports which release the node runs. On the leader, it also advances the plan from step to step
// (runtime/upgrade/plan.hpp). It is not used on a node that runs without the starter, the launcher
// that selects the release. It has its own thread, because it blocks on calls to the cluster.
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

// The actor's periodic timer message.
struct UpgradeTick {};

// The actor's dependencies. The objects pointed to must outlive the actor.
struct Parts {
  NodeId node;
  api::Backend* backend = nullptr;
  const sys::Clock* clock = nullptr;
  metrics::NodeMetrics* metrics = nullptr;
  upgrade::Installation* installation = nullptr;
  std::function<void()> start_again;  // Drains the node and restarts it with the selected release.
  std::shared_ptr<storage::SharedState> storage;
  store::NodeStore* store = nullptr;
  // Cancels the actor's blocking calls to the cluster, during which it cannot receive a stop
  // request.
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
  void check_readiness();
  Result<void> poll_plan();
  void follow_plan(const upgrade::Plan& plan, const upgrade::Choice& choice);
  void take_windows_over(const upgrade::Plan& plan);
  void measure(const upgrade::Plan& plan);
  void rehearse(const upgrade::Plan& plan);
  Result<void> watch_workloads(const upgrade::Plan& plan);
  Result<void> compare_answers(const upgrade::Plan& plan);
  Result<void> announce_leaving(const upgrade::Plan& plan);
  static bool succeeded_or_log(const Result<void>& change);
  void leave();
  void return_alone();
  Result<void> publish_status(const std::optional<upgrade::Plan>& plan);
  Result<void> write_self();
  Result<void> advance_plan(const upgrade::Plan& plan);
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
  // The time at which each condition began or each event last happened. Zero means that there is no
  // such time.
  MonotonicTime unready_since_{}, serves_since_{}, leader_seen_{}, leads_since_{}, version_asked_{};
  std::map<NodeId, MonotonicTime> heard_;
  // When each node was last ready or unreachable.
  std::map<std::uint64_t, MonotonicTime> ready_seen_;
};

}  // namespace mainstay::upgrader

MAINSTAY_OWN_MESSAGE(mainstay::upgrader::UpgradeTick)
