#include "runtime/daemon/load_report.hpp"

#include <algorithm>
#include <cmath>

#include "runtime/base/limits.hpp"

namespace mainstay::daemon {

namespace {

using State = http::AgentReport::State;

// How long a node may lack a leader or lag before it reports `down`. This is longer than several
// elections in a row.
constexpr Millis election_grace{5'000};

// The check "leader" fails without contact with a leader, and "applied" fails while the node lags.
bool is_transient_check(const api::Check& check) {
  return check.name == "leader" || check.name == "applied";
}

}  // namespace

bool LoadReporter::waits_for_a_moment(const std::vector<api::Check>& checks) {
  const MonotonicTime now = clock_.monotonic();
  failing_since_ = failing_since_.value_or(now);
  return was_ready_ && now - *failing_since_ < election_grace &&
         std::all_of(checks.begin(), checks.end(),
                     [](const api::Check& check) { return check.ok || is_transient_check(check); });
}

http::AgentReport LoadReporter::report() {
  const api::ClusterView view = backend_.cluster();
  if (view.draining) return {State::drain, 0};
  const std::vector<api::Check> checks = backend_.readiness();
  if (!std::all_of(checks.begin(), checks.end(), [](const api::Check& check) { return check.ok; }))
    // During a short election, the node stays in the load balancer with a weight of 1 percent.
    return waits_for_a_moment(checks) ? http::AgentReport{State::ready, 1}
                                      : http::AgentReport{State::down, 0};
  was_ready_ = true;
  failing_since_.reset();
  http::AgentLoad load;
  load.queue_used =
      static_cast<double>(view.queue_depth) / static_cast<double>(limits::gateway_requests_max);
  load.lag = std::max(view.apply_lag, view.behind_leader);
  load.disk_write = Millis{std::llround(view.fsync_ms)};
  return {State::ready, weight_percent_of(load)};
}

}  // namespace mainstay::daemon
