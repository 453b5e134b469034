// Publishes the doctor's current findings as the gauge metric mainstay_finding. The doctor is the
// node's health check, and a finding is a problem that it reports. The class is not thread-safe.
#pragma once

#include <array>
#include <set>
#include <string>

#include "runtime/base/metrics/registry.hpp"
#include "runtime/operations/alerts/tracker.hpp"

namespace mainstay::alerts {

class FindingGauges {
 public:
  // Sets a gauge to 1 for each finding in `reading`, and removes the gauges of ended findings.
  void show(const Reading& reading, metrics::Registry& registry);

 private:
  // The labels (code, severity, subject) of the gauges that are published.
  std::set<std::array<std::string, 3>> shown_;
};

}  // namespace mainstay::alerts
