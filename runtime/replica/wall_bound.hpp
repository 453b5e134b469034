// Limits the time that a leader puts into log entries before cluster version 3. MajorityClock uses
// it.
//
// The replicated time never goes back, and idempotency keys expire when it passes their retention.
// One leader with a clock far in the future could therefore expire all of them at once. To prevent
// this, the proposed time is capped at the sum of:
//
//   the replicated time before this node became the leader
//   the monotonic time that has elapsed since then
//   a margin of one hour
//   a catch-up allowance of 24 times the time spent as the leader
//
// After the whole cluster was down for a day, the time is thus correct again within an hour. With a
// wrong clock, the keys expire gradually, so retries still have time to arrive.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/base/time.hpp"

namespace mainstay::replica {

class WallBound {
 public:
  static constexpr std::uint64_t margin_ms = 60ULL * 60 * 1000;
  // While this node is the leader, the upper bound on the proposed time grows additionally by this
  // multiple of the elapsed time.
  static constexpr std::uint64_t catch_up_rate = 24;

  // Returns the time to propose. `wall_millis` is this node's clock. `replicated_millis` is the
  // time of the newest applied entry. If there is none, it is 0 and any clock is accepted.
  std::uint64_t bounded(std::uint64_t wall_millis, std::uint64_t replicated_millis, bool leads,
                        MonotonicTime now) {
    const bool begins = leads && !leads_;
    leads_ = leads;
    if (!leads && replicated_millis != reference_millis_) {
      reference_millis_ = replicated_millis;
      reference_at_ = now;
    }
    if (begins) led_since_ = now;
    held_back_ = false;
    if (reference_millis_ == 0) return wall_millis;
    const std::uint64_t led = leads ? millis(led_since_, now) * catch_up_rate : 0;
    const std::uint64_t bound = reference_millis_ + millis(reference_at_, now) + margin_ms + led;
    held_back_ = wall_millis > bound;
    return std::min(wall_millis, bound);
  }

  // Returns whether the last call of bounded() limited the time.
  bool held_back() const { return held_back_; }

 private:
  static std::uint64_t millis(MonotonicTime from, MonotonicTime to) {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<Millis>(to - from).count());
  }

  std::uint64_t reference_millis_ = 0;  // The replicated time before this node became the leader.
  MonotonicTime reference_at_{};
  MonotonicTime led_since_{};
  bool leads_ = false;
  bool held_back_ = false;
};

}  // namespace mainstay::replica
