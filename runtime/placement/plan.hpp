// Decides which node runs each adapter, service and actor shard. The cluster's leader computes the
// plan from the replicated rows and the set of live nodes. Each assignment has an epoch, which
// fences the previous owner. Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/placement/rows.hpp"

namespace mainstay::placement {

struct PlanInput {
  std::map<std::string, Placement> placed;  // The stored placements, by name.
  std::vector<Node> nodes;
  // The nodes that the leader is in contact with. All other nodes are treated as dead.
  std::set<std::uint64_t> alive;
  // The nodes that have been available for long enough to take work from a less preferred node.
  std::set<std::uint64_t> steady = {};
};

// Tracks how long each node has been alive without restarting or draining.
class Steadiness {
 public:
  // Must be called before each planning round. Returns the nodes that have been alive, without
  // restarting or draining, for at least `delay`.
  std::set<std::uint64_t> update(const PlanInput& input, MonotonicTime now, Millis delay);

 private:
  // Keyed by node ID and boot ID.
  std::map<std::pair<std::uint64_t, std::string>, MonotonicTime> since_;
};

// Returns the placements that must be written, each with its epoch incremented. These rules apply
// to each adapter, service or shard:
// - It stays on its node while that node is alive, has not restarted, has its definition and is not
//   draining.
// - Otherwise it moves to the node that an operator chose. Without such a choice, nodes are ranked
//   by the definition's zone, then by highest priority, then by lowest load.
// - It also moves if a steady node has a better zone or priority.
// - If no node can run it, its placement is left unchanged.
// - A node that declines it gets it only if all nodes decline it.
// - The shards of one definition are spread over the steady nodes of equal preference.
std::vector<Placement> plan(const PlanInput& input);

}  // namespace mainstay::placement
