// Evidence from running nodes: /v1/cluster, /readyz and /metrics of every node, twice.
#pragma once

#include "runtime/doctor/collect.hpp"
#include "runtime/tool/cluster/look.hpp"
#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

// `before` and `after` are looks at the same cluster with a pause between.
std::vector<NodeSeen> nodes_seen(const Look& before, const Look& after);

}  // namespace mainstay::tool::doctor
