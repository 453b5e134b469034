// A service that measures the cluster's availability as seen from this node. It probes once a
// second with a linearizable read, and occasionally with a write. It records each uninterrupted
// period of successful probes as a Span (runtime/cluster/service_levels.hpp).
#pragma once

#include <optional>

#include "actors/kit/service.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::services {

// The timer message for the next probe.
struct LevelTick {};

class ServiceLevels {
 public:
  explicit ServiceLevels(service::Self& self);

  // Errors: invalid_argument if any setting is given, because this service has none.
  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  // Starts the next probe, unless a probe is still pending.
  void ask();
  // Handles the result of a probe. `served` is true if the cluster answered successfully.
  void on_answered(bool served);

  service::Self& self_;
  const NodeId node_;
  // A file with a copy of `served_`, for use after a restart. It is more recent than the record in
  // the cluster.
  sys::File file_;
  // The current period of uninterrupted availability (a span). It ends at the last successful
  // probe.
  std::optional<cluster::service_levels::Span> served_;
  bool goes_on_ = false;  // True if the last probe succeeded in time, so that the span continues.
  std::optional<WallTime> asked_;  // The start time of the pending probe, if there is one.
  WallTime noted_{};               // When `served_` was last submitted to the cluster.
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::LevelTick)
