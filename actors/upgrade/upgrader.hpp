// The upgrader actor performs this node's part of a rolling upgrade. One record, the plan
// (runtime/operations/upgrade/plan.hpp), assigns a release to each node. The actor switches this
// node to its release, and reports the node's status in a record of its own (the node's row). On
// the leader, it also advances the plan through its states:
//
//   checking    Each node checks that the target release would start.
//   rehearsing  One node tries that release on a copy of its data.
//   lowering    For a downgrade, the cluster version is lowered.
//   moving      The nodes switch one by one.
//   soaking     All nodes have switched, and an operator must finalize the upgrade.
//   finalizing  The cluster version is raised.
//   returning   The nodes roll back.
//
// A node is on trial while it runs the target release and could still be rolled back. A plan is
// open until it has ended.
//
// The actor is not used on a node that runs without the starter, the launcher that selects the
// release. It has its own thread, because it blocks on calls to the cluster.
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
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/operations/upgrade/application_checks.hpp"
#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/sys/clock.hpp"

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
  const upgrade::ApplicationChecks* checks = nullptr;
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
  // Returns true once this node has caught up with the cluster since its start.
  bool is_up_to_date();
  // Updates `self_.ready_since`, which tells the leader whether this node is ready.
  void check_readiness();
  // Reads the plan, and does everything that it currently requires of this node.
  Result<void> poll_plan();
  // Switches this node to the release that the plan assigns to it. `choice` says which release the
  // starter would launch, and whether that release is on trial.
  void follow_plan(const upgrade::Plan& plan, const upgrade::Choice& choice);
  // After a restart, reloads this node's latency and memory measurements from its status record.
  void take_windows_over(const upgrade::Plan& plan);
  // Probes this node's latencies and memory use. Each period's result is stored as a window.
  void measure(const upgrade::Plan& plan);
  // Starts or polls the rehearsal if it is this node's turn.
  void rehearse(const upgrade::Plan& plan);
  // Checks that services and adapters still work under the target release.
  Result<void> watch_workloads(const upgrade::Plan& plan);
  // Runs the shadow reads, which compare the API responses of the two releases.
  Result<void> compare_answers(const upgrade::Plan& plan);
  // Stores in this node's row that the node is about to restart. Fails if the plan has changed.
  Result<void> announce_leaving(const upgrade::Plan& plan);
  static bool succeeded_or_log(const Result<void>& change);
  // Restarts the node with the selected release.
  void leave();
  // Rolls this node back if it is on trial. It is called after a long time without a leader.
  void return_alone();
  // Brings `self_` up to date, and stores it as this node's row with write_self().
  Result<void> publish_status(const std::optional<upgrade::Plan>& plan);
  Result<void> write_self();
  // On the leader, moves the plan to its next step once the nodes are ready for it.
  Result<void> advance_plan(const upgrade::Plan& plan);
  // Rereads the plan, and stores the result of `to` unless that is nullopt.
  Result<void> change(const std::function<std::optional<upgrade::Plan>(const upgrade::Plan&)>& to);
  // Raises or lowers the cluster version, and stores any failure in the plan.
  Result<void> set_version(const upgrade::Plan& plan, record::ClusterVersion version);
  // Collects the state of all nodes, from which the leader decides the plan's next step.
  upgrade::Facts facts();
  // Returns the record `key` of the upgrade collection, or nothing if it cannot be read.
  std::optional<json::Value> row(const std::string& key) const;
  Result<void> write(record::Command command);

  const Parts parts_;
  const std::shared_ptr<std::atomic<bool>> up_to_date_ = std::make_shared<std::atomic<bool>>(false);
  cluster::NodePort port_;
  // True once this process has declared the upgrade collection.
  bool declared_ = false;
  bool leaving_ = false;
  // The last logged error of poll_plan(). It keeps the same error from being logged on every tick.
  std::string trouble_;
  // This node's status, as stored in its row.
  upgrade::Host self_;
  Prober prober_;
  ShadowReader shadow_reader_;
  std::optional<Rehearser> rehearser_;
  WorkloadWatch workloads_;
  MonotonicTime workloads_watched_{};
  // Each time is zero if there is none:
  //
  //   unready_since_   since when the readiness checks have been failing
  //   serves_since_    since when they have been passing
  //   leader_seen_     when a leader was last known
  //   leads_since_     since when this node has been the leader
  //   version_asked_   when a change of the cluster version was last requested
  MonotonicTime unready_since_{}, serves_since_{}, leader_seen_{}, leads_since_{}, version_asked_{};
  // When each member last responded to this leader.
  std::map<NodeId, MonotonicTime> heard_;
  // When each node was last ready or unreachable.
  std::map<std::uint64_t, MonotonicTime> ready_seen_;
};

}  // namespace mainstay::upgrader

MAINSTAY_OWN_MESSAGE(mainstay::upgrader::UpgradeTick)
