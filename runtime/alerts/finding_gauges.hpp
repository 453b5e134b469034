// Keeps the metric mainstay_finding equal to the doctor's findings. One thread.
#pragma once

#include <array>
#include <set>
#include <string>

#include "runtime/alerts/tracker.hpp"
#include "runtime/metrics/registry.hpp"

namespace mainstay::alerts {

class FindingGauges {
 public:
  void show(const Reading& reading, metrics::Registry& registry);

 private:
  std::set<std::array<std::string, 3>> shown_;  // The code, the severity and the subject.
};

}  // namespace mainstay::alerts
