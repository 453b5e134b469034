// Throttles a thread that copies the records, for a backup or for another node, while clients are
// writing and all CPUs are busy. A low thread priority is not enough. It has no effect between
// processes in different scheduling groups, and the copy also slows the node's other threads by
// evicting CPU caches. If a CPU is free, the copy runs at full speed.
#pragma once

#include <cstdint>
#include <optional>

#include "runtime/base/time.hpp"
#include "runtime/sys/thread_times.hpp"

namespace mainstay::store {

// Each copy needs its own object.
class CopyPace {
 public:
  // The thread is checked after each `work_time`. If it must be throttled, it sleeps `rest_factor`
  // times as long as it has run, but at most `rest_max`.
  static constexpr Millis work_time{4};
  static constexpr int rest_factor = 7;  // The copy then uses an eighth of a CPU.
  static constexpr Millis rest_max{250};
  // A copy that finishes within this CPU time is never throttled.
  static constexpr Millis unpaced_time{250};

  // Returns the pace for a copy to another node. It may use a third of a CPU, because the cluster
  // lacks a replica until it ends.
  static CopyPace for_replica() {
    CopyPace pace;
    pace.rest_factor_ = 2;
    return pace;
  }

  // Sleeps if the copy must be throttled. Call it often, and always on the same thread. `applied`
  // is the node's applied index.
  void rest_if_busy(std::uint64_t applied);

  // Returns how long to sleep for the work done since the previous call. It reads no clock itself.
  Micros rest_after(const sys::ThreadTimes& times, std::uint64_t applied, MonotonicTime now);

 private:
  int rest_factor_ = rest_factor;
  std::optional<sys::ThreadTimes> previous_;
  sys::ThreadTimes recent_;  // Exponentially decaying sums of the thread's times.
  // The total CPU time of the copy.
  Micros worked_{0};
  std::uint64_t applied_ = 0;
  // Until this time, the copy assumes that clients are writing.
  MonotonicTime written_until_;
  MonotonicTime next_check_;
};

}  // namespace mainstay::store
