// The metrics actor renders the node's metrics as text. Once a second, it also polls other actors
// for the values that they do not record themselves, such as link states, rejected connections and
// restarts. It publishes these values in the Overview for the cluster view too.
//
// If the actor fails, it is restarted without affecting other actors, and the metrics keep their
// values.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/kit/supervisor_api.hpp"
#include "actors/metrics/metrics_api.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"
#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"

namespace mainstay::metrics {

struct MetricsSources {
  std::function<caf::actor()> links;
  std::function<std::vector<caf::actor>()> supervisors;
  std::shared_ptr<storage::SharedState> storage;
  std::shared_ptr<replica::Published<Overview>> overview;  // The actor publishes its Overview here.
  // An optional callback that updates the metrics that the daemon keeps outside the node.
  std::function<void(NodeMetrics&)> daemon;
};

class MetricsActor final : public caf::event_based_actor {
 public:
  // `metrics` must outlive the actor.
  MetricsActor(caf::actor_config& config, NodeMetrics& metrics, MetricsSources sources);

  caf::behavior make_behavior() override;
  const char* name() const override { return "metrics"; }

 private:
  // Updates the metrics that can be read without asking another actor.
  void measure();
  void on_get_metrics_text(const GetMetricsText& request);
  void on_metrics_tick();
  // These three functions copy polled values into the metrics and into `overview_`.
  void take_links(const peer_link::LinkStatus& status);
  void take_children(std::size_t supervisor, const kit::ChildList& list);
  void take_write_time();
  // Publishes a copy of `overview_`.
  void publish_overview();

  NodeMetrics& metrics_;
  const MetricsSources sources_;
  const MonotonicTime started_;
  // The last polled count of rejected peer connections, indexed by the reason for the rejection.
  std::array<std::uint64_t, peer_link::refusals> refused_{};
  std::set<std::string> peers_;  // The peers for which link metrics exist.
  // The last polled restart count, by actor name.
  std::map<std::string, std::uint64_t> restarts_;
  // The last polled status of each supervisor's children. The key is the supervisor's index in
  // MetricsSources::supervisors.
  std::map<std::size_t, std::vector<kit::ChildStatus>> children_;
  Overview overview_;
};

}  // namespace mainstay::metrics
