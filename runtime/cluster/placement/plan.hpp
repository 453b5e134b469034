// Decides which node runs each adapter, service and actor shard. A shard is one of the parts into
// which a definition of durable actors is split. The cluster's leader computes the plan from the
// set of live nodes and from two kinds of replicated rows. A Placement assigns one name to a node,
// and a Node lists the definitions that one node can run.
//
// Each assignment has an epoch, which fences the previous owner. Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/cluster/placement/rows.hpp"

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
// to each adapter, service or shard, which is called a job here:
// - A job stays on its node while that node is alive, has not restarted, has the job's definition
//   and is not draining.
// - Otherwise the job moves to the node that an operator chose. Without such a choice, nodes are
//   ranked by the definition's zone, then by highest priority, then by lowest load.
// - A job also moves if a steady node has a better zone or priority.
// - If no node can run a job, its placement is left unchanged.
// - A node can decline a job, for example because its connection is unreliable. It then gets the
//   job only if all nodes decline the job.
// - The shards of one definition are spread over the steady nodes of equal preference.
std::vector<Placement> plan(const PlanInput& input);

}  // namespace mainstay::placement
