// Plans a drain, a leadership transfer or a membership change for --dry-run.
#pragma once

#include "runtime/doctor/action_plan.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"

namespace mainstay::tool {

// Applies the same rules as a node does, to the status that the tool has collected from each node.
// It therefore also works with nodes of release 0.5.
mainstay::doctor::ActionPlan plan_cluster_action(const ClusterStatus& seen,
                                                 wire::AdminRequest request);

}  // namespace mainstay::tool
