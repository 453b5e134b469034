// Decides whether an operator may transfer leadership to a node. The leader and the dry run both
// use this rule. It does no I/O.
#pragma once

#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::replica {

// A voter that responds and is not the leader.
struct Successor {
  NodeId id;
  bool is_draining = false;
};

// Fails with `invalid_argument` if the transfer would make a draining node the leader. An unset
// `target` stands for any of the successors.
Result<void> check_successor(NodeId target, const std::vector<Successor>& successors);

}  // namespace mainstay::replica
