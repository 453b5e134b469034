// The part of NodeBackend that concerns zones, which are groups of nodes that can fail together. It
// adds each member's labels (zone and priority) to the cluster view and updates the metrics of the
// zones and the quorum. It also starts zone drills, which cut one zone off as a test.
#include <algorithm>
#include <utility>

#include "actors/gateway/node_backend.hpp"
#include "runtime/base/metrics/families.hpp"
#include "runtime/cluster/safe_stop.hpp"
#include "runtime/cluster/zones.hpp"
#include "runtime/operations/doctor/survey.hpp"

namespace mainstay::gateway {

// Adds each member's zone, priority and round-trip time to `view`. `links` is the status of this
// node's connections to its peers. `parts_` holds this node's own settings.
void NodeBackend::add_zones(api::ClusterView& view, const peer_link::LinkStatus& links) {
  view.election_min_ms = static_cast<std::uint64_t>(parts_.election_min.count());
  view.isolated_ms = static_cast<std::uint64_t>(links.isolated_for.count());
  for (api::MemberView& member : view.members) {
    const auto link = std::ranges::find(links.links, member.id, &peer_link::LinkReport::node);
    if (member.id == parts_.node) {
      member.labels_known = true;
      member.zone = parts_.zone;
      member.priority = parts_.priority;
    } else if (link != links.links.end() && link->connects > 0) {
      member.labels_known = true;
      member.zone = link->zone;
      member.priority = link->priority;
      member.rtt_us = link->rtt_us;
    }
  }
  // This node has no labels for a member that has been down since before this node started. They
  // are taken from the status reports of the other nodes.
  const auto reports = node_reports();
  for (const auto& [node, heard] : *reports)
    if (heard.latest) cluster::learn_labels(view.members, heard.latest->view);
}

void NodeBackend::measure_quorum() {
  const doctor::Survey survey =
      doctor::survey_of(cluster(), readiness(), *node_reports(), parts_.clock->monotonic());
  const api::ClusterView& view = survey.own();
  // The leader may still count a voter that already reports its drain.
  const std::uint64_t voting =
      std::min(view.voters, view.voters_taking_part + survey.voters_draining());
  const double spare =
      static_cast<double>(voting) - static_cast<double>(cluster::quorum_of(view.voters));
  metrics::NodeMetrics& gauges = *parts_.metrics;
  gauges.voters.set(static_cast<double>(view.voters));
  gauges.voters_taking_part.set(static_cast<double>(view.voters_taking_part));
  gauges.voter_failures_tolerated.set(view.voters == 0 ? 0 : spare);
}

// Updates the gauges of this node's zone settings and of the voters in each zone. `measured_zones_`
// lists the zones for which metric series exist.
void NodeBackend::measure_zones() {
  const api::ClusterView view = cluster();
  const cluster::ZoneLayout layout = cluster::zone_layout_of(view.members);
  metrics::Registry& registry = parts_.metrics->registry;
  parts_.metrics->node_priority.set(parts_.priority);
  parts_.metrics->election_timeout.set(std::chrono::duration<double>(parts_.election_min).count());
  parts_.metrics->zone_isolated.set(view.isolated_ms > 0 ? 1 : 0);
  if (!parts_.zone.empty()) metrics::zone_info(registry, parts_.zone).set(1);
  const std::lock_guard lock{zones_mutex_};
  // Remove the series of zones that no longer exist.
  for (const std::string& former : std::exchange(measured_zones_, {})) {
    if (layout.find(former) != nullptr) continue;
    metrics::zone_voters.remove(registry, former);
    metrics::zone_voters_connected.remove(registry, former);
    metrics::zone_loss_tolerated.remove(registry, former);
  }
  for (const cluster::Zone& zone : layout.zones) {
    const auto connected = std::ranges::count_if(view.members, [&zone](const auto& member) {
      return member.zone == zone.name && member.voter && member.connected;
    });
    metrics::zone_voters(registry, zone.name).set(static_cast<double>(zone.voters.size()));
    metrics::zone_voters_connected(registry, zone.name).set(static_cast<double>(connected));
    metrics::zone_loss_tolerated(registry, zone.name).set(layout.survives_loss_of(zone) ? 1 : 0);
    measured_zones_.push_back(zone.name);
  }
}

// Starts a zone drill, in which the nodes of `zone` drop their links to the other zones for
// `seconds`.
Result<void> NodeBackend::isolate_zone(const std::string& zone, std::uint32_t seconds) {
  TRY(may_serve());
  parts_.isolate_zone({zone, seconds});
  return {};
}

}  // namespace mainstay::gateway
