// The plan of a drain, a leadership transfer or a membership change, for --plan.
#pragma once

#include "runtime/doctor/action_plan.hpp"
#include "runtime/tool/cluster/look.hpp"

namespace mainstay::tool {

// Plans by the same rules as a node does, from what the tool has seen of each node. So it also
// works with nodes of release 0.5.
mainstay::doctor::ActionPlan plan_cluster_action(const Look& seen, wire::AdminRequest request);

}  // namespace mainstay::tool
