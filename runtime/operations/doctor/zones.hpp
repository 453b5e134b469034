// Derives the state of each zone, and of the links between zones, from the doctor's evidence. A
// zone is a group of nodes that can fail together, such as one site. A zone drill cuts a zone off
// on purpose, as a test. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/zones.hpp"
#include "runtime/operations/doctor/evidence.hpp"

namespace mainstay::doctor {

enum class ZoneState : std::uint8_t {
  ready,     // All voters of the zone are ready.
  degraded,  // At least one node runs, but not all voters are ready.
  down,      // No node of the zone is known to run.
  isolated,  // A zone drill has cut the zone off.
};
std::string_view to_string(ZoneState state);

struct ZoneSeen {
  cluster::Zone zone;
  ZoneState state = ZoneState::down;
  std::uint64_t voters_ready = 0;
  // The remaining time of a zone drill, or 0 if there is none.
  std::uint64_t isolated_ms = 0;
  bool has_leader = false;
  // Whether the other zones have enough voters for a quorum, regardless of their current state.
  bool layout_survives_loss = false;
  // Whether a quorum of voters outside the zone is ready or draining, connected to each other and
  // not low on disk space.
  bool survives_loss_now = false;
};

struct ZoneLink {
  std::string zone, other_zone;
  // The number of connections that should exist between the two zones. Each node that has reported
  // its links should be connected to each running node of the other zone. Both directions are
  // counted.
  std::uint64_t pairs = 0;
  std::uint64_t pairs_connected = 0;
  std::uint64_t rtt_us = 0;  // The round-trip time of the slowest connected pair, or 0 if unknown.
};

struct ZoneReport {
  cluster::ZoneLayout layout;
  NodeId leader;
  std::vector<ZoneSeen> zones;  // In the order of `layout.zones`.
  std::vector<ZoneLink> links;  // One for each pair of zones.

  const ZoneSeen* find(std::string_view name) const;
};

// Returns the members of the newest view. Zones and priorities that this view lacks are filled in
// from the views of the other nodes.
std::vector<MemberView> labelled_members(const Evidence& evidence);

ZoneReport zones_of(const Evidence& evidence);

// Checks that a drill can isolate the zone without interrupting the cluster. Returns the zone.
// Errors: not_found, conflict.
Result<cluster::Zone> check_isolation(const Evidence& evidence, std::string_view zone);

// Returns a sentence such as "zone east holds 2 of the 3 voters, so the cluster loses its quorum if
// that zone fails".
std::string majority_text(const cluster::ZoneLayout& layout, const cluster::Zone& zone);
std::vector<std::uint64_t> numbers_of(const std::vector<NodeId>& nodes);

}  // namespace mainstay::doctor
