// The nodes of a cluster do the same work at the same time. Where each holds its clients up at
// another moment of a cycle, the others can answer. Snapshots have no cycle: replica::staggered().
#pragma once

#include <cstdint>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay {

// A node's place in a cycle of this length. Eight nodes in a row get different ones, and three in a
// row lie a quarter of the cycle apart at least.
constexpr std::uint64_t phase_of(NodeId node, std::uint64_t cycle) {
  return cycle * ((node.value - 1) * 3 % 8) / 8;
}

// How long until a node does again what it does once a period: between half a period and one and a
// half, whatever the clock says. By the wall clock, for that is the one that hosts share.
// period > 0.
constexpr Millis until_next_turn(NodeId node, Millis period, std::uint64_t wall_millis) {
  const auto cycle = static_cast<std::uint64_t>(period.count());
  const std::uint64_t behind = (wall_millis + cycle - phase_of(node, cycle)) % cycle;
  return Millis{behind <= cycle / 2 ? cycle - behind : 2 * cycle - behind};
}

}  // namespace mainstay
