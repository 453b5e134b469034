#include "runtime/operations/doctor/zones.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/safe_stop.hpp"

namespace mainstay::doctor {

namespace {

const ClusterView* own_view_of(const Evidence& evidence, NodeId id) {
  const NodeSeen* node = find_node(evidence, id);
  return node != nullptr && node->view ? &*node->view : nullptr;
}

bool is_linked(const ClusterView& view, NodeId id) {
  const MemberView* member = member_of(view, id);
  return member != nullptr && member->connected;
}

// Returns true if the node has reported its own view, or if any other node is connected to it. All
// views are checked, because the nodes of a third zone can still reach a node whose link to one
// zone is cut.
bool is_seen_running(const Evidence& evidence, NodeId id) {
  return std::ranges::any_of(evidence.nodes, [id](const NodeSeen& node) {
    return node.view && (node.id == id || is_linked(*node.view, id));
  });
}

// Returns true if the voter is ready. There are two sources: the voter's own readiness, and the
// leader's flag `takes_part`, which means that the voter responds, has caught up and is not
// draining. The voter is ready if at least one source confirms it and neither denies it.
bool is_ready_voter(const Evidence& evidence, NodeId id) {
  const NodeSeen* node = find_node(evidence, id);
  const ClusterView* leader = leader_view(evidence);
  const MemberView* member = leader == nullptr ? nullptr : member_of(*leader, id);
  if (member != nullptr && !member->takes_part) return false;
  if (node != nullptr && node->view) return node->ready;
  return member != nullptr && member->takes_part;
}

bool counts_toward_quorum(const Evidence& evidence, NodeId id) {
  if (is_ready_voter(evidence, id)) return true;
  const NodeSeen* node = find_node(evidence, id);
  const ClusterView* leader = leader_view(evidence);
  return leader != nullptr && is_linked(*leader, id) && node != nullptr && node->view &&
         votes_while_draining(*node->view, node->checks);
}

// Returns true if one of the voters outside `zone` could be elected and accept writes. Only the
// voters that `counts` accepts are considered.
bool has_quorum_without(const Evidence& evidence, const cluster::ZoneLayout& layout,
                        const std::string& zone, bool (*counts)(const Evidence&, NodeId)) {
  std::vector<const ClusterView*> remaining;
  for (const MemberView& member : labelled_members(evidence)) {
    const ClusterView* view = own_view_of(evidence, member.id);
    if (member.voter && member.zone != zone && view != nullptr && !view->disk_low &&
        counts(evidence, member.id))
      remaining.push_back(view);
  }
  // One of the remaining voters must be connected to a quorum of them.
  return std::ranges::any_of(remaining, [&](const ClusterView* one) {
    const auto reached = std::ranges::count_if(
        remaining, [one](const ClusterView* other) { return is_linked(*one, other->self); });
    return static_cast<std::uint64_t>(reached) >= cluster::quorum_of(layout.voters);
  });
}

ZoneSeen observe_zone(const Evidence& evidence, const cluster::Zone& zone) {
  ZoneSeen seen{zone};
  bool runs = false;
  for (const NodeId id : zone.nodes) {
    runs = runs || is_seen_running(evidence, id);
    if (const ClusterView* view = own_view_of(evidence, id))
      seen.isolated_ms = std::max(seen.isolated_ms, view->isolated_ms);
  }
  for (const NodeId id : zone.voters) seen.voters_ready += is_ready_voter(evidence, id) ? 1 : 0;
  if (seen.isolated_ms != 0)
    seen.state = ZoneState::isolated;
  else if (runs)
    seen.state = seen.voters_ready == zone.voters.size() ? ZoneState::ready : ZoneState::degraded;
  return seen;
}

// Adds to `link` the connections that the nodes of `from` report to the running nodes of `to`.
void count_pairs(const Evidence& evidence, const cluster::Zone& from, const cluster::Zone& to,
                 ZoneLink& link) {
  for (const NodeId observer : from.nodes) {
    const ClusterView* view = own_view_of(evidence, observer);
    if (view == nullptr) continue;
    for (const NodeId id : to.nodes) {
      if (!is_seen_running(evidence, id)) continue;
      ++link.pairs;
      if (!is_linked(*view, id)) continue;
      ++link.pairs_connected;
      link.rtt_us = std::max(link.rtt_us, member_of(*view, id)->rtt_us);
    }
  }
}

Failure unknown_zone(const cluster::ZoneLayout& layout, std::string_view zone) {
  std::vector<std::string> names;
  names.reserve(layout.zones.size());
  for (const cluster::Zone& one : layout.zones) names.push_back(one.name);
  return fail(
      Errc::not_found,
      fmt::format("no node is in zone '{}'. {}", zone,
                  names.empty() ? "To use zones, set node.zone on every node"
                                : fmt::format("The zones are: {}", fmt::join(names, ", "))));
}

// Returns the reason why the zone must not be isolated, or "".
std::string obstacle_to_isolation(const Evidence& evidence, const ZoneReport& report,
                                  const ZoneSeen& seen) {
  if (!report.layout.unlabelled.empty())
    return fmt::format("node {} has no zone. Set node.zone on every node",
                       report.layout.unlabelled.front().value);
  if (!seen.layout_survives_loss) return majority_text(report.layout, seen.zone);
  for (const ZoneSeen& one : report.zones)
    if (one.state == ZoneState::isolated)
      return fmt::format("a drill is already isolating zone {}. Wait until it has ended",
                         one.zone.name);
  for (const NodeId id : seen.zone.nodes)
    if (own_view_of(evidence, id) == nullptr)
      return fmt::format("node {} of that zone does not respond. Run `mainstay doctor`", id.value);
  // A drill does not rely on a draining voter, because someone is about to stop it.
  if (!report.leader ||
      !has_quorum_without(evidence, report.layout, seen.zone.name, is_ready_voter))
    return fmt::format(
        "the other zones do not have {} voters that are ready, reach each other and have free disk "
        "space. Run `mainstay doctor`",
        cluster::quorum_of(report.layout.voters));
  if (!report.layout.unknown.empty())
    return fmt::format("the zone of node {} is unknown. Start that node first",
                       report.layout.unknown.front().value);
  return {};
}

}  // namespace

std::string_view to_string(ZoneState state) {
  constexpr std::array<std::string_view, 4> names{"ready", "degraded", "down", "isolated"};
  return names.at(static_cast<std::size_t>(state));
}

const ZoneSeen* ZoneReport::find(std::string_view name) const {
  const auto at =
      std::ranges::find_if(zones, [name](const ZoneSeen& one) { return one.zone.name == name; });
  return at == zones.end() ? nullptr : &*at;
}

std::vector<MemberView> labelled_members(const Evidence& evidence) {
  const ClusterView* newest = newest_view(evidence);
  if (newest == nullptr) return {};
  std::vector<MemberView> members = newest->members;
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && node.view->cluster == newest->cluster)
      cluster::learn_labels(members, *node.view);
  return members;
}

ZoneReport zones_of(const Evidence& evidence) {
  ZoneReport report;
  report.layout = cluster::zone_layout_of(labelled_members(evidence));
  if (const ClusterView* newest = newest_view(evidence)) report.leader = newest->leader;
  const std::vector<cluster::Zone>& zones = report.layout.zones;
  for (auto zone = zones.begin(); zone != zones.end(); ++zone) {
    ZoneSeen& seen = report.zones.emplace_back(observe_zone(evidence, *zone));
    seen.has_leader = std::ranges::count(zone->nodes, report.leader) != 0;
    seen.layout_survives_loss = report.layout.survives_loss_of(*zone);
    seen.survives_loss_now =
        has_quorum_without(evidence, report.layout, zone->name, counts_toward_quorum);
    for (auto other = zone + 1; other != zones.end(); ++other) {
      ZoneLink& link = report.links.emplace_back(ZoneLink{zone->name, other->name});
      count_pairs(evidence, *zone, *other, link);
      count_pairs(evidence, *other, *zone, link);
    }
  }
  return report;
}

Result<cluster::Zone> check_isolation(const Evidence& evidence, std::string_view zone) {
  const ZoneReport report = zones_of(evidence);
  const ZoneSeen* seen = report.find(zone);
  if (seen == nullptr) return unknown_zone(report.layout, zone);
  const std::string obstacle = obstacle_to_isolation(evidence, report, *seen);
  if (obstacle.empty()) return seen->zone;
  return fail(Errc::conflict, fmt::format("cannot isolate zone {}: {}", zone, obstacle));
}

std::string majority_text(const cluster::ZoneLayout& layout, const cluster::Zone& zone) {
  return fmt::format(
      "zone {} holds {} of the {} voters, so the cluster loses its quorum if that zone fails",
      zone.name, zone.voters.size(), layout.voters);
}

std::vector<std::uint64_t> numbers_of(const std::vector<NodeId>& nodes) {
  std::vector<std::uint64_t> numbers;
  numbers.reserve(nodes.size());
  for (const NodeId node : nodes) numbers.push_back(node.value);
  return numbers;
}

}  // namespace mainstay::doctor
