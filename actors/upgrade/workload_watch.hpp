// Detects that an upgrade has stopped a workload, which is a service or an adapter, from working.
//
// Each upgraded node performs the check and reports that the target release has failed, which makes
// the leader roll back. The record "workloads" stores whether each workload worked under the old
// release, so that the upgrade is not blamed for an earlier failure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runtime/base/time.hpp"
#include "runtime/operations/upgrade/application_checks.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::upgrader {

class WorkloadWatch {
 public:
  // Checks all services and adapters. Returns the command that updates the row "workloads", if the
  // row has changed.
  std::optional<record::Command> observe(const record::StateReader& view, const upgrade::Plan& plan,
                                         const upgrade::ApplicationChecks& checks,
                                         MonotonicTime now, WallTime wall);

  // Returns false while a service or adapter does not work under the target release. The upgrade
  // must then wait.
  bool is_settled(const upgrade::Plan& plan) const {
    return plan.number != plan_ || (outages_.empty() && fault_.empty());
  }
  // Returns the reason why this upgrade must be rolled back, or "".
  std::string fault(const upgrade::Plan& plan) const { return plan.number == plan_ ? fault_ : ""; }

 private:
  struct Outage {
    MonotonicTime began;
    // The time from which the outage counts against its limit. It is `began`, or the last time that
    // the workload was merely unresponsive, if that is later.
    MonotonicTime counts_from;
  };

  std::uint64_t plan_ = 0;
  std::map<std::string, Outage> outages_;
  std::string fault_;
};

}  // namespace mainstay::upgrader
