// Tracks a service's progress and failures. The service's thread writes to it, and the host reads
// it. It outlives restarts of the service. Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/base/time.hpp"
#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::service_host {

class Health {
 public:
  // The service was given changes. The oldest of them was committed `age` ago.
  void on_offered(MonotonicTime now, Millis age);
  // The service has finished or skipped the changes, or there are none.
  void on_progress();
  // The service has failed to finish the changes. `is_lasting` means that an operator must act.
  void on_obstacle(std::string reason, bool is_lasting);
  // Counts a write that the cluster has rejected.
  void on_rejected();
  // A write was rejected, and the service continued without it.
  void on_write_lost(MonotonicTime now, std::string reason);
  // Records whether the node has a leader. Without a leader the service receives no changes, and
  // would wrongly appear idle instead of stuck.
  void on_leader_check(MonotonicTime now, bool has_leader);
  // Records the lag, and the reason for being stuck, that a service reports itself. This is for
  // work other than processing changes.
  void on_reported(Millis lag, std::string stuck, std::map<std::string, std::string> deferred);
  // Postpones a timer whose handler has failed, with backoff, so that the service can do its other
  // work. Returns false if too many timers are already failing.
  bool on_timer_failed(MonotonicTime now, const std::string& name, const std::string& error);
  void on_timer_handled(const std::string& name);
  // Returns how long the timer must still be postponed. A result of zero or less means no delay.
  Millis timer_backoff(MonotonicTime now, const std::string& name) const;
  // Clears the state after the service was paused or has moved to another node.
  void reset();

  placement::Progress report(MonotonicTime now) const;

 private:
  struct Waiting {
    MonotonicTime offered;    // When the service first received the changes.
    MonotonicTime committed;  // When the oldest change was committed.
    std::string obstacle = {};
    bool is_lasting = false;
  };

  struct FailingTimer {
    std::size_t failures = 0;
    MonotonicTime retry_at;
    std::string reason;
  };

  mutable std::mutex mutex_;
  std::map<std::string, FailingTimer> failing_timers_;
  placement::Progress reported_;
  std::optional<Waiting> waiting_;
  std::uint64_t rejected_writes_ = 0;
  std::string lost_write_;
  MonotonicTime lost_at_;
  std::optional<MonotonicTime> leaderless_since_;
};

}  // namespace mainstay::service_host
