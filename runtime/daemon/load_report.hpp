// Reports this node's state and load to a load balancer (HAProxy's agent-check).
#pragma once

#include <optional>

#include "runtime/api/backend.hpp"
#include "runtime/net/http/agent_check.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

// Only one thread may use this class. `backend` and `clock` must outlive it.
class LoadReporter {
 public:
  LoadReporter(api::Backend& backend, const sys::Clock& clock) : backend_{backend}, clock_{clock} {}

  // Reports `drain` while the node drains, and `down` if it cannot serve for a longer time.
  // Otherwise it reports a weight for its free capacity. A short election does not count as `down`.
  // It affects all nodes at once, so clients would have no node left, whereas any node can hold
  // their requests until there is a leader.
  http::AgentReport report();

 private:
  // Returns true if the failing readiness checks are probably due to an election. The node must
  // have been ready before, and must have lacked only a leader or recent entries, for a few seconds
  // at most.
  bool waits_for_a_moment(const std::vector<api::Check>& checks);

  api::Backend& backend_;
  const sys::Clock& clock_;
  bool was_ready_ = false;  // Whether the node has been ready at any time since it started.
  std::optional<MonotonicTime> failing_since_;
};

}  // namespace mainstay::daemon
