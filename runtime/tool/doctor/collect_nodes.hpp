// Converts the responses of running nodes to the doctor's evidence. The tool fetches /v1/cluster,
// /readyz and /metrics from every node twice, so that the doctor can detect changes.
#pragma once

#include "runtime/operations/doctor/collect.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

// `before` and `after` are two samples of the same cluster's status, taken with a pause between
// them.
std::vector<NodeSeen> nodes_seen(const ClusterStatus& before, const ClusterStatus& after);

}  // namespace mainstay::tool::doctor
