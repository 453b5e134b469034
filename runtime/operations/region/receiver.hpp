// Checks whether a region can run the adapters and services (its duties) that would move to it.
// Hand-overs, drills, the automatic take-over and the status all use this check. Does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/region/rows.hpp"

namespace mainstay::region {

// Returns the adapters and services that this region runs when it is the primary. Nodes for which
// `is_alive` returns false are ignored.
Duties duties_of(const record::StateReader& view,
                 const std::function<bool(std::uint64_t node)>& is_alive = nullptr);

// A move of homes (rights to write) to the region `to`.
struct Move {
  record::RegionNumber to = 0;
  // If true, the primary role moves, and with it the adapters and services.
  bool has_default_home = true;
  bool is_receiver_current = true;  // Whether `to` has kept receiving the other region's writes.
  // True for a hand-over, and false for a take-over. A hand-over is rejected if an adapter or
  // service cannot start in `to`. A take-over proceeds anyway, so that the remaining work can run.
  bool is_planned = false;
};
// Returns the reason why the homes must not move, if there is one. The duties are compared only if
// the peer has reported its duties.
std::optional<Fault> check_receiver(const record::StateReader& view, const record::Pairing& pairing,
                                    const Move& move);

// Describes each duty whose code differs in the peer, or cannot start there.
std::vector<std::string> differences_from_peer(const record::StateReader& view,
                                               const record::Pairing& pairing);

// The nodes of one region that fail the access test of a duty
// (runtime/cluster/placement/access.hpp).
struct FailedAccess {
  std::string region, duty;
  std::vector<std::uint64_t> nodes;
  std::string problem;  // The problem of the first node.

  std::string text() const;
  json::Object params() const;
};
// Returns all failed tests in `region`, whoever is at fault.
std::vector<FailedAccess> failed_tests_in(const record::StateReader& view,
                                          const record::Pairing& pairing,
                                          record::RegionNumber region);
// Returns the duties that one region cannot run although the other can. REQUIRES: the link is up,
// because the peer's results would otherwise be stale.
std::vector<FailedAccess> regions_at_fault(const record::StateReader& view,
                                           const record::Pairing& pairing, WallTime now);

}  // namespace mainstay::region
