// The recent load and latency of a cluster, kept in each node's memory. The history covers one hour
// in 5-second (fine) steps and one day in 5-minute (coarse) steps. Each node records its own
// samples and receives the samples of the other nodes.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/metrics/registry.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::metrics {

inline constexpr Millis fine_step{5'000};
inline constexpr Millis coarse_step{300'000};

// The number of whole fine steps since 1970.
using Step = std::int64_t;
Step step_of(WallTime time);

struct AdapterRates {
  double messages_in = 0;
  double operations_out = 0;
};

// One node's measurements during one fine step. Rates are per second.
struct LoadSample {
  double reads = 0;
  double writes = 0;
  double errors = 0;
  AdapterRates integration;  // The sum of all adapters.
  BucketCounts read_latency{};
  BucketCounts write_latency{};
  double flush_ms = 0;  // The slowest durable write of the log.
  // The node's greatest lag behind the leader's commit index, in log entries.
  double lag_entries = 0;
  // The longest delay of a test message (heartbeat) among the running adapters. A message that is
  // overdue counts too.
  std::optional<double> integration_delay_seconds;
  std::map<std::string, AdapterRates> adapters;  // Only the adapters that had traffic.
};

// Returns the latency in seconds that the fraction `share` of the requests did not exceed,
// interpolated within its bucket. Returns nullopt if there were no requests.
std::optional<double> quantile_of(const BucketCounts& counts, double share);

struct HistoryQuery {
  bool day = false;  // Selects a day in coarse steps instead of an hour in fine steps.
  NodeId node;       // An empty ID selects all nodes.
  WallTime since;
};

struct HistoryPoint {
  std::size_t nodes = 0;  // The number of nodes that contributed. If it is 0, the point is a gap.
  // Across nodes, rates and latency buckets are summed, and the other values are the maximum.
  LoadSample sample;
};

struct HistorySeries {
  WallTime start;
  Millis step{};
  std::vector<HistoryPoint> points;
  std::set<NodeId> nodes;                        // The nodes that contributed to any point.
  std::set<NodeId> current_nodes;                // The nodes that sent a sample in the last 20 s.
  std::map<std::string, AdapterRates> adapters;  // Each adapter's mean rates over the last minute.
};

// Thread-safe.
class History {
 public:
  // Adds a sample of this node, and discards expired samples.
  void record(NodeId self, Step step, LoadSample sample);

  // Returns this node's latest samples, to be passed to receive() on the other nodes.
  std::string recent() const;
  // Adds another node's samples. Ignores samples that are malformed, already stored, or far from
  // this node's own time.
  void receive(NodeId from, std::string_view text);

  HistorySeries read(const HistoryQuery& query, WallTime now) const;

 private:
  struct Sum {
    LoadSample sample;
    std::size_t steps = 0;  // The number of fine steps that were added.
  };
  // The samples of each node by period. A period is one fine or coarse step, and its key is the
  // number of its first fine step.
  using Ring = std::map<Step, std::map<NodeId, Sum>>;

  void add(NodeId node, Step step, LoadSample sample);
  // Discards expired samples, given that this node is about to record the step `newest`.
  void forget(Step newest);
  void read_last_minute(const HistoryQuery& query, Step last, HistorySeries& series) const;

  mutable std::mutex mutex_;
  Ring fine_, coarse_;
  Step newest_ = 0;  // The step of this node's latest own sample.
  std::string recent_;
};

}  // namespace mainstay::metrics
