// Turns a node's cumulative counters into one sample for each 5-second step of its metric history.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/base/metrics/history.hpp"
#include "runtime/base/metrics/node_metrics.hpp"

namespace mainstay::metrics {

// The measurements that are not counters. A sample holds their maximum values during its step. They
// are the slowest durable log write, the node's lag behind the leader, and the longest delay of an
// adapter's test message (heartbeat).
struct Levels {
  double flush_ms = 0;
  double lag_entries = 0;
  std::optional<double> integration_delay_seconds;
};

// A Sampler is not thread-safe.
class Sampler {
 public:
  // `metrics` must outlive the sampler.
  Sampler(NodeId self, NodeMetrics& metrics) : self_{self}, metrics_{metrics} {}

  // Must be called several times a second. A step without any call becomes a gap in the history.
  void observe(WallTime wall, MonotonicTime now, const Levels& levels);

 private:
  struct Totals {
    MonotonicTime at;
    double writes = 0;
    double errors = 0;
    BucketCounts read_latency{};
    BucketCounts write_latency{};
    // These are cumulative counts, not rates, despite the name of the type.
    std::map<std::string, AdapterRates> adapters;
  };
  Totals read_totals(MonotonicTime now) const;
  LoadSample sample_until(const Totals& end) const;

  const NodeId self_;
  NodeMetrics& metrics_;
  Step step_ = 0;  // The step that is being measured.
  Totals begin_;   // The counter values at the beginning of `step_`.
  // The maximum levels seen during `step_`.
  Levels worst_;
};

}  // namespace mainstay::metrics
