// The messages of the metrics actor, and the Overview that it publishes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/supervisor_api.hpp"
#include "actors/kit/type_ids.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::metrics {

// Requests all of the node's metrics in the Prometheus text format. `done` is called exactly once,
// without waiting for other actors.
struct GetMetricsText {
  std::function<void(Result<std::string>)> done;
};

// The latest status of the links and actors, for the cluster view. The metrics actor refreshes it
// every second.
struct Overview {
  peer_link::LinkStatus links;
  std::vector<kit::ChildStatus> actors;  // The node's actors, in start order.
  double fsync_ms = 0;  // The duration of the slowest durable log write in the last second.
};

// A timer message. It makes the metrics actor poll its sources once a second.
struct MetricsTick {};

}  // namespace mainstay::metrics

MAINSTAY_BEGIN_MESSAGES(metrics)
MAINSTAY_MESSAGE(metrics, mainstay::metrics::GetMetricsText)
MAINSTAY_MESSAGE(metrics, mainstay::metrics::MetricsTick)
MAINSTAY_END_MESSAGES(metrics)
