#include "runtime/daemon/monitor.hpp"

#include <algorithm>

#include "runtime/base/metrics/families.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/operations/adapter_letters.hpp"

namespace mainstay::daemon {

namespace {

constexpr Millis delay_valid_for{5'000};

// Returns the largest heartbeat delay of any running adapter. A heartbeat is a test message that
// passes through the adapter. The delay is the time that a heartbeat took, or the time for which an
// overdue heartbeat has been missing.
std::optional<double> worst_heartbeat_seconds(const record::StateReader& view, WallTime now) {
  std::optional<double> worst;
  for (const auto& [name, health] : integration::adapter_health(view, now, {}))
    if (health.delay && !health.hosting.placed.paused && !health.hosting.hosts.empty())
      worst = std::max(worst.value_or(0), std::chrono::duration<double>{*health.delay}.count());
  return worst;
}

}  // namespace

Monitor::Monitor(api::Backend& backend, metrics::NodeMetrics& metrics, const sys::Clock& clock)
    : backend_{backend},
      registry_{metrics.registry},
      clock_{clock},
      started_{clock.wall()},
      sampler_{backend.cluster().self, metrics},
      row_watch_{integration::adapter_letters()} {}

void Monitor::observe_node() {
  const cluster::ClusterView view = backend_.cluster();
  const WallTime now = clock_.wall();
  std::map<NodeId, bool> draining;
  const auto reports = backend_.node_reports();
  for (const auto& [node, heard] : *reports)
    if (heard.latest) draining[node] = heard.latest->view.draining;
  events_->add(cluster_watch_.observe(view, draining, now));
  events_->add(crash_watch_.observe(*reports, now));
  sampler_.observe(now, clock_.monotonic(),
                   {view.fsync_ms, static_cast<double>(view.behind_leader), integration_delay()});
}

// Derives events and adapter metrics from the stored records. It does nothing while this node's
// records are stale, because they would show past events as new, and every adapter heartbeat (test
// message) as overdue.
void Monitor::observe_records() {
  if (!backend_.check_current()) return;
  const auto view = backend_.view();
  if (!view) return;
  const WallTime now = clock_.wall();
  events_->add(row_watch_.observe(**view, now));
  for (const auto& [adapter, count] : row_watch_.adapter_letters())
    metrics::adapter_dead_letters(registry_, adapter).set(static_cast<double>(count));
  const auto delay = worst_heartbeat_seconds(**view, now);
  const std::lock_guard lock{mutex_};
  delay_seconds_ = delay;
  delay_measured_ = clock_.monotonic();
}

std::optional<double> Monitor::integration_delay() {
  const std::lock_guard lock{mutex_};
  if (clock_.monotonic() - delay_measured_ > delay_valid_for) return std::nullopt;
  return delay_seconds_;
}

}  // namespace mainstay::daemon
