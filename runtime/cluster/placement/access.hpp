// Compares the results of the nodes' access tests (Access in rows.hpp). If one node fails while
// another passes, the node is at fault. If all nodes fail, the external system is at fault, and
// nothing moves. The planner, the doctor and the status of a pair of regions all use this rule.
// Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "runtime/base/time.hpp"
#include "runtime/cluster/placement/plan.hpp"

namespace mainstay::placement {

// A node starts a test this often. A test that has not ended when the next one is due has failed.
inline constexpr Millis access_test_every{15'000};
// When an external system fails or recovers, each node starts a test within one interval, and has
// its result within another. Results that differ for longer do not stem from the external system.
inline constexpr Millis access_agrees_within = 2 * access_test_every;

// The results for one adapter or service, by node ID.
using AccessByNode = std::map<std::uint64_t, Access>;

// Returns whether `one` has been failing, while `other` has been passing, for at least `duration`.
bool fails_beside(const Access& one, const Access& other, WallTime now, Millis duration);

// Returns whether the failure of `node` is its own fault. `results` must hold only live nodes,
// because the last result of any other node may be stale.
bool is_at_fault(const AccessByNode& results, std::uint64_t node, WallTime now);

// Removes the offers of the nodes that should not run an adapter or a service, provided that some
// node passes its test. Work then goes to no node that fails. It leaves a node that is at fault,
// and only for a node that passes.
void avoid_failing_nodes(PlanInput& input, WallTime now);

}  // namespace mainstay::placement
