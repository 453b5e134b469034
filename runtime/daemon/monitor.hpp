// Fills the node's metric history and its event log.
#pragma once

#include <memory>
#include <mutex>
#include <optional>

#include "runtime/api/backend.hpp"
#include "runtime/base/metrics/sampler.hpp"
#include "runtime/operations/events/cluster_watch.hpp"
#include "runtime/operations/events/crash_watch.hpp"
#include "runtime/operations/events/row_watch.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

class Monitor {
 public:
  // The arguments must outlive the monitor.
  Monitor(api::Backend& backend, metrics::NodeMetrics& metrics, const sys::Clock& clock);

  // Samples the node's in-memory state. This function and observe_records() run on different
  // actors, so that a stalled disk leaves no gap in the charts.
  void observe_node();
  // Derives events and adapter metrics from the stored records. It may wait for the disk.
  void observe_records();

  std::shared_ptr<const events::EventLog> events() const { return events_; }
  WallTime started() const { return started_; }

 private:
  // Returns the largest heartbeat delay of the adapters in seconds, as observe_records() last
  // measured it. Returns nullopt if there is no recent measurement.
  std::optional<double> integration_delay();

  api::Backend& backend_;
  metrics::Registry& registry_;
  const sys::Clock& clock_;
  const WallTime started_;
  const std::shared_ptr<events::EventLog> events_ = std::make_shared<events::EventLog>();
  metrics::Sampler sampler_;
  events::ClusterWatch cluster_watch_;
  events::CrashWatch crash_watch_;
  events::RowWatch row_watch_;

  std::mutex mutex_;  // Guards the next two members.
  std::optional<double> delay_seconds_;
  MonotonicTime delay_measured_;
};

}  // namespace mainstay::daemon
