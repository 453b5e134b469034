// Copies the HTTP server's own counters into the metrics each time the metrics are exported.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>

#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/net/http/server.hpp"

namespace mainstay::daemon {

// All member functions are thread-safe.
class ServerMeter {
 public:
  using Source = std::function<http::ServerCounts()>;

  // Sets the source of the counters, or removes it if `source` is null. When this returns, no call
  // to the previous source is running.
  void set_source(Source source);
  void measure(metrics::NodeMetrics& metrics);

 private:
  std::mutex mutex_;
  Source source_;
  // The counters at the previous measure(). Only the increase since then is added to the metrics.
  http::ServerCounts before_;
};

}  // namespace mainstay::daemon
