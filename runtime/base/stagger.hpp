// Staggers periodic work across the nodes of a cluster. Such work delays a node's clients. If each
// node does it at a different time, the other nodes can respond meanwhile. Snapshots are not
// periodic, and use replica::staggered() instead.
#pragma once

#include <cstdint>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay {

// Returns a node's offset within a cycle of the given length. Any eight consecutive node IDs get
// different offsets. Any three consecutive IDs are at least a quarter of the cycle apart.
constexpr std::uint64_t phase_of(NodeId node, std::uint64_t cycle) {
  return cycle * ((node.value - 1) * 3 % 8) / 8;
}

// Returns the time until the node should next run a periodic task. The result is always between 0.5
// and 1.5 periods, even if the clock jumps. The phase follows the wall clock, because that clock is
// common to all hosts.
// REQUIRES: period > 0.
constexpr Millis until_next_turn(NodeId node, Millis period, std::uint64_t wall_millis) {
  const auto cycle = static_cast<std::uint64_t>(period.count());
  const std::uint64_t behind = (wall_millis + cycle - phase_of(node, cycle)) % cycle;
  return Millis{behind <= cycle / 2 ? cycle - behind : 2 * cycle - behind};
}

}  // namespace mainstay
