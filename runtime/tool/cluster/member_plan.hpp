// Plans a drain, a leadership transfer or a membership change for --dry-run.
#pragma once

#include "runtime/operations/doctor/action_plan.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"

namespace mainstay::tool {

// Predicts the outcome of the request from the status that the tool has collected from each node.
// The function applies the same rules as a node's own dry run.
mainstay::doctor::ActionPlan plan_cluster_action(const ClusterStatus& seen,
                                                 wire::AdminRequest request);

}  // namespace mainstay::tool
