// Decides from outside the cluster whether a node can be stopped, and waits for that. Every command
// that restarts nodes uses these functions.
#pragma once

#include <functional>

#include "runtime/cluster/safe_stop.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns the node with this ID if it has responded and belongs to this cluster, and otherwise
// null.
const NodeStatus* responding_node(const ClusterStatus& seen, NodeId node);

// Returns true if the node is a voter that responds to the leader, has caught up and is not
// draining.
bool takes_part(const ClusterStatus& seen, NodeId node);

// Decides whether the node is safe to stop, and gives the reason.
cluster::StopSafety can_stop_safely(const ClusterStatus& seen, NodeId node);

// Collects the status of all nodes once. Fails with `unauthorized`, or with an error of
// find_context().
Result<ClusterStatus> fetch_cluster_status(Run& run);

// Calls `attempt` until it returns true or fails, for at most `longest`. It is called at least
// once, and receives the elapsed time. Returns the last result.
Result<bool> poll_until(const Run& run, Millis longest,
                        const std::function<Result<bool>(Millis)>& attempt);

// The result of decide_stop(). With `accept_gap`, `allowed` can be true even if `answer` says that
// the stop is unsafe.
struct StopDecision {
  bool allowed = false;
  cluster::StopSafety answer;
};
// Calls `ask` until the node can be stopped or `longest` has passed, and returns the last result.
// `accept_gap` accepts an interruption of service when waiting cannot help. That is the case if the
// cluster has fewer than three members, or has had no leader for 30 seconds.
Result<StopDecision> decide_stop(const Run& run, Millis longest, bool accept_gap,
                                 const std::function<Result<cluster::StopSafety>()>& ask);

// Waits until the node is safe to stop. Fails with `not_ready` and the reason, or with
// `unauthorized`.
Result<void> wait_until_safe_to_stop(Run& run, NodeId node, Millis longest, bool accept_gap);
// Waits until takes_part() is true for the node. Fails with `not_ready` after `longest`.
Result<void> wait_until_taking_part(Run& run, NodeId node, Millis longest);

void add_can_stop_command(CLI::App& app, Run& run);

}  // namespace mainstay::tool
