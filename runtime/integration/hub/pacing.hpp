// How a worker treats a counterpart that fails or must not be hurried: jittered exponential
// backoff, circuit breaker, token bucket. Pure: time is given. One thread each.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/base/backoff.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::integration {

using mainstay::Backoff;

// Closed: calls go through. After `failures_max` failures in a row open: none does, for `pause`.
// Then half-open: one tries; its success closes, its failure opens again.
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
  // Open at least until then: the counterpart asked for it.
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

// At most `per_second` calls a second, with bursts of a tenth of a second; 0: no limit.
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
  // How long until the next call may go.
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
