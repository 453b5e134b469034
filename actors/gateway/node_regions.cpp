// The part of NodeBackend that updates the metrics of a pair of regions, which are two clusters
// that replicate to each other. The values are read from the records at each scrape. Every node
// therefore has them, even while the service `region`, which runs the replication, is not running.
#include <optional>
#include <utility>
#include <vector>

#include "actors/gateway/node_backend.hpp"
#include "runtime/base/metrics/families.hpp"
#include "runtime/operations/region/status.hpp"

namespace mainstay::gateway {

namespace {

// A gauge and its value. A gauge without a value is not exported.
using RegionGauge = std::pair<metrics::Family<metrics::Gauge, 1>, std::optional<double>>;

std::vector<RegionGauge> gauges_of(const region::Status& status) {
  using region::LinkState;
  const auto seconds = [](auto millis) { return static_cast<double>(millis) / 1000; };
  const auto number = [](auto value) { return static_cast<double>(value); };
  const auto only_if = [](bool is_known, double value) {
    return is_known ? std::optional{value} : std::nullopt;
  };
  const auto link_is = [&status, only_if](LinkState state) {
    return only_if(status.link != LinkState::unknown, status.link == state ? 1 : 0);
  };
  return {
      {metrics::region_link_up, link_is(LinkState::up)},
      {metrics::region_link_stopped, link_is(LinkState::stopped)},
      {metrics::region_link_paused, link_is(LinkState::paused)},
      {metrics::region_peer_joined, number(status.pairing.has_heard_peer())},
      {metrics::region_lag, only_if(status.lag_ms.has_value(), seconds(status.lag_ms.value_or(0)))},
      {metrics::region_unacknowledged, seconds(status.unacknowledged_ms)},
      {metrics::region_primary, number(status.is_primary())},
      {metrics::region_homes_held, number(status.homes_held_by(status.pairing.self))},
      {metrics::region_lease_valid, number(status.has_lease())},
      {metrics::region_conflicts, number(status.conflicts.open + status.conflicts.expiring)},
      {metrics::region_conflicts_undecided, number(status.conflicts.open)},
      {metrics::region_clock_offset, seconds(status.clock_offset_ms.value_or(0))},
      {metrics::region_hold_remaining, seconds(status.hold_remaining_ms())},
      {metrics::region_arbiter_ready, only_if(status.has_arbiter, number(!status.arbiter_fault))},
  };
}

// Returns the status of the pair, or an empty status if there is none. The pairing record exists
// only in a cluster that has been paired with another region. It is looked up first, so that other
// clusters avoid the cost of opening a read view.
region::Status region_status_of(api::Backend& cluster, std::uint64_t now_millis) {
  const auto row = cluster.look_up(record::system_collection::regions, record::pairing_key);
  if (!row || !row->record) return {};
  const auto view = cluster.view();
  return view ? region::status_of(**view, now_millis, cluster.check_current().has_value())
              : region::Status{};
}

}  // namespace

// Updates the region metrics. They are removed if the cluster is not paired with another region, or
// if its records cannot be read.
void NodeBackend::measure_region() {
  const region::Status status = region_status_of(*this, sys::millis_of(parts_.clock->wall()));
  metrics::Registry& registry = parts_.metrics->registry;
  const std::string peer = status.pairing.is_paired() ? status.pairing.peer_name : "";
  const std::lock_guard lock{region_mutex_};
  // Each gauge is labelled with the name of the other region. A series is removed if that name has
  // changed or the gauge has no value any more.
  const std::string before = std::exchange(measured_peer_, peer);
  for (const auto& [family, value] : gauges_of(status)) {
    if (!before.empty() && (before != peer || !value)) family.remove(registry, before);
    if (!peer.empty() && value) family(registry, peer).set(*value);
  }
}

}  // namespace mainstay::gateway
