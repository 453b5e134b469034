// What other commands need to know about the cluster time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/sla_report.hpp"
#include "runtime/doctor/wording.hpp"

namespace mainstay::tool {

struct Run;

using mainstay::doctor::clock_span_text;
using mainstay::doctor::host_clock_error_max;

// What GET /v1/cluster/time says. Nodes of release 0.5 say nothing.
using ClusterTime = cluster::service_levels::Clocks;
Result<ClusterTime> read_cluster_time(Run& run);

// Errors: conflict (the cluster's timestamps do not show reliably what was written before `at`).
Result<void> check_time_is_certain(Run& run, WallTime at);

}  // namespace mainstay::tool
