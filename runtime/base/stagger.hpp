// Staggers periodic work across the nodes of a cluster. Such work delays a node's clients. If each
// node does it at a different time, the other nodes can respond meanwhile. Raft snapshots are
// triggered by the log's length instead of a timer, so they use replica::staggered().
#pragma once

#include <cstdint>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay {

// Returns a node's offset within a cycle of the given length. Nodes 1, 2, 3, 4, … get 0/8, 3/8,
// 6/8, 1/8, … of the cycle. Any eight consecutive node IDs thus get different offsets, and any
// three consecutive IDs are at least a quarter of the cycle apart.
constexpr std::uint64_t phase_of(NodeId node, std::uint64_t cycle) {
  return cycle * ((node.value - 1) * 3 % 8) / 8;
}

// Returns the time until the node should next run a periodic task. The result is always between 0.5
// and 1.5 periods, even if the clock jumps. The phase follows the wall clock, because that clock is
// common to all hosts.
// REQUIRES: period > 0.
constexpr Millis until_next_turn(NodeId node, Millis period, std::uint64_t wall_millis) {
  const auto cycle = static_cast<std::uint64_t>(period.count());
  // A "turn" is the point in each cycle at which this node runs the task. If the next turn is less
  // than half a cycle away, it is skipped.
  const std::uint64_t since_last_turn = (wall_millis + cycle - phase_of(node, cycle)) % cycle;
  return Millis{since_last_turn <= cycle / 2 ? cycle - since_last_turn
                                             : 2 * cycle - since_last_turn};
}

}  // namespace mainstay
