// Limits the calls to an external system that is failing or rate-limited, with jittered exponential
// backoff, a circuit breaker and a token bucket. The caller passes in the time. The classes are not
// thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/base/backoff.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::integration {

// A circuit breaker. While it is closed, calls are allowed. After `failures_max` consecutive
// failures it opens, and allows no calls for `pause`. It is then half-open and allows a trial call.
// A success closes it, and a failure opens it again.
class Breaker {
 public:
  enum class State : std::uint8_t { closed, open, half_open };

  Breaker(std::uint32_t failures_max, Millis pause) : failures_max_{failures_max}, pause_{pause} {}

  bool allows(MonotonicTime now) const { return failures_ < failures_max_ || now >= until_; }
  MonotonicTime until() const { return until_; }
  State state(MonotonicTime now) const {
    if (failures_ < failures_max_) return State::closed;
    return now >= until_ ? State::half_open : State::open;
  }
  void succeeded() { failures_ = 0; }
  void failed(MonotonicTime now) {
    failures_ = std::min(failures_ + 1, failures_max_);
    if (failures_ >= failures_max_) until_ = std::max(until_, now + pause_);
  }
  // Opens the breaker until at least this time, because the external system has requested a pause.
  void rest_until(MonotonicTime until) {
    failures_ = failures_max_;
    until_ = std::max(until_, until);
  }

 private:
  std::uint32_t failures_max_;
  Millis pause_;
  std::uint32_t failures_ = 0;
  MonotonicTime until_{};
};

// A token bucket that allows `per_second` calls per second, with bursts of a tenth of that. A rate
// of 0 means no limit.
class RateLimit {
 public:
  explicit RateLimit(double per_second)
      : per_second_{per_second}, burst_{std::max(1.0, per_second / 10)}, tokens_{burst_} {}

  bool take(MonotonicTime now) {
    if (per_second_ <= 0) return true;
    const double passed = std::chrono::duration<double>(now - last_).count();
    if (last_ != MonotonicTime{}) tokens_ = std::min(burst_, tokens_ + passed * per_second_);
    last_ = now;
    if (tokens_ < 1) return false;
    tokens_ -= 1;
    return true;
  }
  // Returns the time until the next call is allowed.
  Millis wait() const {
    if (per_second_ <= 0 || tokens_ >= 1) return Millis{0};
    return Millis{static_cast<std::int64_t>((1 - tokens_) / per_second_ * 1000) + 1};
  }

 private:
  double per_second_;
  double burst_;
  double tokens_;
  MonotonicTime last_{};
};

}  // namespace mainstay::integration
