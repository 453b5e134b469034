// Reports the process's use of CPU time, memory and file descriptors as metrics.
#pragma once

#include "runtime/base/metrics/node_metrics.hpp"

namespace mainstay::daemon {

// Updates the mainstay_process_* metrics. Only one thread may call it at a time.
void measure_process(metrics::NodeMetrics& metrics);

}  // namespace mainstay::daemon
