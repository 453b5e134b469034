// Records the failures of one service or adapter on this node. After a failure, the node declines
// to run it for a while, so that the leader moves it to another node. This period grows with each
// failure, which limits how often a service moves if it fails on every node.
#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "runtime/base/backoff.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::service_host {

class FailureBackoff {
 public:
  void on_failed(MonotonicTime now, std::string reason) {
    if (now >= until_) period_ = next_backoff(period_, period_min, period_max);
    until_ = now + period_;
    reason_ = std::move(reason);
  }
  // Call this when a hung instance is replaced. It doubles the result of patience().
  void on_replaced() { patience_ = std::min(2 * patience_, patience_max); }

  // Returns the reason why the node declines to run the service, or "".
  std::string declines(MonotonicTime now) const { return now < until_ ? reason_ : ""; }
  // Returns how long the service may stay unresponsive after it has missed `answers_within`. This
  // is initially twice `answers_within`. The time doubles with each replacement of a hung instance,
  // so that work that is merely slow can eventually finish.
  Millis patience(Millis answers_within) const { return patience_ * answers_within; }

 private:
  static constexpr Millis period_min{10 * 60'000}, period_max{24 * 3'600'000};
  static constexpr int patience_max = 1'024;

  MonotonicTime until_{};
  Millis period_{0};
  std::string reason_;
  int patience_ = 2;
};

}  // namespace mainstay::service_host
