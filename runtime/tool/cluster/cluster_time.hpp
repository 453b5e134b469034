// Gives other commands access to the state of the cluster time, which is the clock that the cluster
// uses for timestamps. The cluster derives it from the clocks of a majority of its nodes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/sla_report.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::tool {

struct Run;

using mainstay::doctor::clock_span_text;
using mainstay::doctor::host_clock_error_max;

// The response of GET /v1/cluster/time.
using ClusterTime = cluster::service_levels::Clocks;
Result<ClusterTime> read_cluster_time(Run& run);

// Fails with `conflict` if the cluster's timestamps do not reliably show which writes happened
// before `at`.
Result<void> check_time_is_certain(Run& run, WallTime at);

}  // namespace mainstay::tool
