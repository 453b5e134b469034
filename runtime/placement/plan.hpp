// Which node runs what: decided by the leader of the cluster from the replicated rows and from who
// is alive, written with an epoch that fences whoever had it before. Pure.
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
  std::map<std::string, Placement> placed;  // by name
  std::vector<Node> nodes;
  // Members that the leader hears; a node that is not here is as good as dead.
  std::set<std::uint64_t> alive;
  // The nodes that have been available for long enough to take work from a less preferred node.
  std::set<std::uint64_t> steady = {};
};

// Tracks for how long each node has been alive as the same process without draining.
class Steadiness {
 public:
  // Call it at every look. Returns the nodes for which that has lasted at least `delay`.
  std::set<std::uint64_t> update(const PlanInput& input, MonotonicTime now, Millis delay);

 private:
  std::map<std::pair<std::uint64_t, std::string>, MonotonicTime> since_;  // By node and boot.
};

// The placements that must be written, each with its next epoch. A thing stays where it is as long
// as its node lives, is the same process, still has it, and does not drain; else it goes to the
// node that an operator chose, or by the definition's zone, then the highest priority, then the
// lowest load. It also moves to a steady node with a better zone or priority. Nobody to be found:
// it stays where it was. A node that declines a thing gets it only if all nodes decline it. The
// shards of one definition spread over the equally preferred steady nodes.
std::vector<Placement> plan(const PlanInput& input);

}  // namespace mainstay::placement
