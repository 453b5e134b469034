// Admission control for one class of writes. It decides how much work may be in the log, and when
// the class's queue is too long. The unit of work is one small write.
//
// A write in the log must be applied even if its client has gone, and all later reads and writes
// wait for it. Excess work therefore waits in a queue before it enters the log. The work that may
// be in the log is called the window. It is the work that finished within the last `log_time` (the
// credit), plus `window_min`. Under load, the window thus grows with each round trip until the log
// holds about `log_time` of work. `window_min` guarantees every node and class a minimum share.
//
// The class is overloaded if its queue grows during two measurement periods although writes are
// finishing, and is never empty in between. After an election or a stall, the queue shrinks
// instead, so these do not count as overload. An overloaded queue admits as much work as can be
// done in `queue_time`. Throughput is measured only while work is waiting, so an earlier, lighter
// load does not distort it.
//
// The class does no I/O and is not thread-safe.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

#include "runtime/base/time.hpp"

namespace mainstay::requests {

class WritePace {
 public:
  // The log should hold about `log_time` of work, and an overloaded queue at most `queue_time` of
  // work. Throughput is measured once per `period`. `log_time` is well below 200 ms, because a
  // linearizable read that waits longer than that must contact the leader again.
  static constexpr Millis log_time{100}, queue_time{250}, period{500};
  // An overload ends after this long without a saturated measurement period, which is one in which
  // the queue was mostly non-empty.
  static constexpr Millis calm_time{2000};
  // The queue's limit until an overload is detected. It corresponds to half of the gateway's buffer
  // memory.
  static constexpr std::size_t burst_work_max = 16'384;

  // `queue_min` is the lowest limit that the queue can get during an overload.
  WritePace(std::size_t window_min, std::size_t queue_min)
      : window_min_{window_min}, queue_min_{queue_min} {}

  // Report each write with queued() when it arrives, and with sent() or dropped() when it leaves
  // the queue. may_send() returns whether the work in flight is below its limit (the window).
  void queued(std::size_t work, MonotonicTime now);
  void dropped(std::size_t work) { queued_ -= work; }
  bool may_send(MonotonicTime now);
  void sent(std::size_t work, MonotonicTime now);
  // Each unit of sent work must be reported with either applied() or lost().
  void applied(std::size_t work, MonotonicTime sent_at, MonotonicTime now);
  void lost(std::size_t work) { in_flight_ -= work; }
  // Discards the current measurement, so that the pause of an election neither starts nor ends an
  // overload.
  void leader_changed();

  bool is_overloaded() const { return growing_periods_ >= 2; }
  // Returns whether further writes should be rejected.
  bool is_full() const;

 private:
  // One measurement period. `arrived` and `sent` are the work that entered and left the queue, and
  // `empty_for` is how long the queue was empty.
  struct Period {
    MonotonicTime began;
    std::size_t arrived = 0, sent = 0;
    MonotonicTime::duration empty_for{0};
    bool was_full = false;
  };
  void reset();
  void count_empty_time(MonotonicTime now);
  void end_period(MonotonicTime now);

  std::size_t window_min_, queue_min_;
  std::size_t queued_ = 0, in_flight_ = 0;
  std::deque<std::pair<MonotonicTime, double>> credits_;  // Recently applied work, oldest first.
  double credit_ = 0;                                     // The sum of `credits_`.
  // The current period for measuring throughput. Only applied() starts and completes a period.
  std::optional<Period> period_;
  // The number of measurement periods in which the queue grew or was full. Two such periods mean an
  // overload.
  int growing_periods_ = 0;
  std::size_t queue_max_ = 0;  // The queue's limit during an overload.
  MonotonicTime last_sent_;
  // The end of the last period in which the queue was mostly non-empty.
  MonotonicTime last_saturated_;
};

// Measures how long a node has been rejecting writes. It is not thread-safe.
class OverloadSpell {
 public:
  // The rejections count as ended after this long without one.
  static constexpr Millis gap_max{10'000};

  void rejected(MonotonicTime now) {
    if (now >= ends_) began_ = now;
    ends_ = now + gap_max;
  }
  // Returns the time from the first to the latest rejection, or 0 if the rejections have ended.
  double seconds(MonotonicTime now) const {
    return now < ends_ ? std::chrono::duration<double>{ends_ - gap_max - began_}.count() : 0;
  }

 private:
  MonotonicTime began_, ends_;
};

}  // namespace mainstay::requests
