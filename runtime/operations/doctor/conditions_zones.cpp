// The checks ("conditions") of `mainstay doctor` for a cluster whose nodes have zone labels. A zone
// is a group of nodes that can fail together, such as one site. A zone drill cuts a zone off on
// purpose, as a test.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/operations/doctor/zones.hpp"

namespace mainstay::doctor {

namespace {

// An election takes two network round trips and two disk writes, and must fit into the election
// timeout. A link counts as slow if fewer than this many round trips fit.
constexpr std::uint64_t round_trips_per_election_timeout = 5;

bool is_single_zone(const cluster::ZoneLayout& layout) {
  return layout.zones.size() == 1 && layout.zones.front().voters.size() == layout.voters;
}

std::string link_name(const ZoneLink& link) {
  return fmt::format("zones {} and {}", link.zone, link.other_zone);
}

void zone_holds_majority(const Evidence& evidence, Found& found) {
  const cluster::ZoneLayout layout = zones_of(evidence).layout;
  if (is_single_zone(layout)) return;
  for (const cluster::Zone& zone : layout.zones)
    if (!layout.survives_loss_of(zone))
      found.add("zone " + zone.name, majority_text(layout, zone),
                "spread the voters over three zones, as 1+1+1 or 2+2+1. If you have only two "
                "sites, use two regions instead",
                {{"zone", zone.name}, {"voters", zone.voters.size()}, {"total", layout.voters}});
}

void single_zone(const Evidence& evidence, Found& found) {
  const cluster::ZoneLayout layout = zones_of(evidence).layout;
  if (!is_single_zone(layout)) return;
  const std::string& name = layout.zones.front().name;
  found.add("zone " + name, "all voters are in zone " + name,
            "to survive the loss of this site, spread the voters over three zones or add a second "
            "region",
            {{"zone", name}});
}

void zone_label_missing(const Evidence& evidence, Found& found) {
  const cluster::ZoneLayout layout = zones_of(evidence).layout;
  if (layout.zones.empty()) return;
  for (const NodeId node : layout.unlabelled)
    found.add(node_name(node), "other nodes have a zone, but this node has none",
              "set node.zone in the node's configuration file. Then, " +
                  if_node_can_stop(node, "restart the node"),
              {{"node", node}});
}

void zone_down(const Evidence& evidence, Found& found) {
  for (const ZoneSeen& seen : zones_of(evidence).zones) {
    if (seen.state != ZoneState::down) continue;
    const std::vector<std::uint64_t> nodes = numbers_of(seen.zone.nodes);
    found.add("zone " + seen.zone.name,
              fmt::format("no node of this zone responds (node IDs: {})", fmt::join(nodes, ", ")),
              "check the power and the network of that site. The nodes rejoin by themselves",
              {{"zone", seen.zone.name}, {"nodes", nodes}});
  }
}

void zone_isolated(const Evidence& evidence, Found& found) {
  for (const ZoneSeen& seen : zones_of(evidence).zones) {
    if (seen.state != ZoneState::isolated) continue;
    const std::uint64_t seconds = (seen.isolated_ms + 999) / 1000;
    found.add("zone " + seen.zone.name,
              fmt::format("`mainstay drill zone` isolates this zone for another {} s", seconds),
              "wait for the drill to end. To end it early, stop the command or restart the nodes "
              "of the zone",
              {{"zone", seen.zone.name}, {"seconds", seconds}});
  }
}

void zone_link_down(const Evidence& evidence, Found& found) {
  const ZoneReport report = zones_of(evidence);
  for (const ZoneLink& link : report.links) {
    const auto is_affected = [&report](const std::string& zone) {
      const ZoneState state = report.find(zone)->state;
      return state == ZoneState::isolated || state == ZoneState::down;
    };
    // `pairs` counts the pairs of running nodes with one node in each zone. The link is down if
    // there are such pairs, but none is connected. A zone that is down or isolated has its own
    // check.
    if (link.pairs == 0 || link.pairs_connected != 0 || is_affected(link.zone) ||
        is_affected(link.other_zone))
      continue;
    found.add(link_name(link), "nodes run in both zones, but they have no connection to each other",
              "check the network and the firewalls between the two sites",
              {{"zone", link.zone}, {"other_zone", link.other_zone}});
  }
}

void zone_link_slow(const Evidence& evidence, Found& found) {
  // `election_ms` is the shortest raft.election_min of any node, because the node with the shortest
  // timeout starts an election first.
  std::uint64_t election_ms = 0;
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && node.view->election_min_ms != 0 &&
        (election_ms == 0 || node.view->election_min_ms < election_ms))
      election_ms = node.view->election_min_ms;
  if (election_ms == 0) return;
  for (const ZoneLink& link : zones_of(evidence).links) {
    const std::uint64_t needed_ms = (link.rtt_us * round_trips_per_election_timeout + 999) / 1000;
    if (needed_ms <= election_ms) continue;
    const double rtt_ms = static_cast<double>(link.rtt_us) / 1000;
    // The advice rounds the needed election timeout up to the next multiple of 100 ms.
    const std::uint64_t advised_ms = (needed_ms / 100 + 1) * 100;
    found.add(link_name(link),
              fmt::format("the round-trip time is {:.1f} ms, and raft.election_min is {} ms",
                          rtt_ms, election_ms),
              fmt::format("on every node, set raft.election_min = \"{}ms\" and raft.election_max = "
                          "\"{}ms\". For distant sites, use two regions instead",
                          advised_ms, advised_ms * 3 / 2),
              {{"zone", link.zone},
               {"other_zone", link.other_zone},
               {"rtt_ms", rtt_ms},
               {"limit_ms", election_ms / round_trips_per_election_timeout}});
  }
}

constexpr std::array zone_table{
    Condition{"zone-down", Severity::warning, "no node of a zone responds",
              "a failure in another zone can stop the cluster", zone_down},
    Condition{"zone-link-down", Severity::warning, "two zones cannot reach each other",
              "requests are slower, and the loss of the third zone stops the cluster",
              zone_link_down},
    Condition{
        "zone-holds-majority", Severity::warning,
        "one zone has so many of the voters that the other zones cannot form a quorum without it",
        "if that zone fails, the cluster stops and may lose recent writes", zone_holds_majority},
    Condition{"zone-label-missing", Severity::warning, "only some nodes have a zone label",
              "an unsafe distribution of voters across zones may go unnoticed, and zone drills "
              "cannot run",
              zone_label_missing},
    Condition{"zone-link-slow", Severity::warning,
              "the round-trip time between two zones exceeds a fifth of the minimum election "
              "timeout (raft.election_min)",
              "elections may need several attempts, so failover takes longer", zone_link_slow},
    Condition{"zone-isolated", Severity::note,
              "a zone drill has deliberately cut off one zone from the other zones",
              "until the drill ends, a failure in another zone can stop the cluster",
              zone_isolated},
    Condition{"single-zone", Severity::note, "all voters are in the same zone",
              "the cluster does not survive the loss of that site", single_zone},
};

}  // namespace

std::span<const Condition> zone_conditions() {
  return zone_table;
}

}  // namespace mainstay::doctor
