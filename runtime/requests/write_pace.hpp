// Decides how much work of one class may be in the log, and when its queue is too long.
//
// A write in the log must be applied even if its client has left, and all later reads and writes
// wait for it. Excess work therefore waits in a queue before the log. The window is the work that
// has finished within the last `log_time`, plus a constant. It doubles with each round trip until
// the log holds about `log_time` of work. The constant gives every node and class its share.
//
// The class is overloaded if its queue grows in two periods although writes finish, and is never
// empty in between. After an election or a stall, the queue shrinks instead. An overloaded queue
// admits `queue_time` of work. Its rate is measured only while work waits, so no earlier, lighter
// load can mislead it.
//
// The unit of work is one small write. Passive; one thread.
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
  // A read that waits for more than 200 ms needs a second round, so the log stays well below that.
  static constexpr Millis log_time{100}, queue_time{250}, period{500};
  // An overload has ended when the queue has often been empty for this long.
  static constexpr Millis calm_time{2000};
  // The limit of the queue until an overload is recognized. It is half of the gateway's memory.
  static constexpr std::size_t burst_work_max = 16'384;

  WritePace(std::size_t window_min, std::size_t queue_min)
      : window_min_{window_min}, queue_min_{queue_min} {}

  void queued(std::size_t work, MonotonicTime now);
  void dropped(std::size_t work) { queued_ -= work; }
  bool may_send(MonotonicTime now);
  void sent(std::size_t work, MonotonicTime now);
  // Sent work ends with one of these two calls.
  void applied(std::size_t work, MonotonicTime sent_at, MonotonicTime now);
  void lost(std::size_t work) { in_flight_ -= work; }
  // The pause of an election neither starts nor ends an overload.
  void leader_changed();

  bool is_overloaded() const { return growing_periods_ >= 2; }
  bool is_full() const;

 private:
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
  std::deque<std::pair<MonotonicTime, double>> credits_;  // recently applied work, oldest first
  double credit_ = 0;                                     // their sum
  std::optional<Period> period_;  // It begins and ends when a write is applied.
  int growing_periods_ = 0;
  std::size_t queue_max_ = 0;  // while overloaded
  MonotonicTime last_sent_;
  MonotonicTime last_saturated_;  // the end of the last period in which work mostly waited
};

// Measures for how long a node has been rejecting writes. Passive; one thread at a time.
class OverloadSpell {
 public:
  static constexpr Millis gap_max{10'000};

  void rejected(MonotonicTime now) {
    if (now >= ends_) began_ = now;
    ends_ = now + gap_max;
  }
  // The time from the first to the latest rejection, or 0 if the rejections have ended.
  double seconds(MonotonicTime now) const {
    return now < ends_ ? std::chrono::duration<double>{ends_ - gap_max - began_}.count() : 0;
  }

 private:
  MonotonicTime began_, ends_;
};

}  // namespace mainstay::requests
