// Computes exponential backoff delays between retries. It does no I/O and is not thread-safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "runtime/base/random.hpp"
#include "runtime/base/time.hpp"

namespace mainstay {

// Returns the delay without jitter, given the number of earlier failures. The delay starts at `min`
// and doubles up to `max`.
constexpr Millis backoff_after(std::size_t failures, Millis min, Millis max) {
  return std::min(max, Millis{min.count() << std::min<std::size_t>(failures, 20)});
}

// Returns the next delay in the same series, for a caller that stores its last delay. `last` is 0
// before the first failure.
constexpr Millis next_backoff(Millis last, Millis min, Millis max = Millis::max()) {
  return last > max / 2 ? max : std::min(max, std::max(min, 2 * last));
}

// Exponential backoff from `min` to `max` with jitter, so that many clients do not retry at the
// same time. Each delay is drawn from the upper half of the interval ("equal jitter", Brooker,
// "Exponential Backoff And Jitter", 2015).
class Backoff {
 public:
  Backoff(Millis min, Millis max, Random& random) : min_{min}, max_{max}, random_{&random} {}

  Millis next() { return after(failures_++); }
  void reset() { failures_ = 0; }
  std::uint32_t failures() const { return failures_; }

  // Returns a delay with jitter, given the number of earlier failures.
  Millis after(std::uint32_t failures) {
    const Millis whole = backoff_after(failures, min_, max_);
    const auto half = static_cast<std::uint64_t>(std::max<std::int64_t>(1, whole.count() / 2));
    return Millis{static_cast<std::int64_t>(random_->between(half, 2 * half))};
  }

 private:
  Millis min_;
  Millis max_;
  Random* random_;
  std::uint32_t failures_ = 0;
};

}  // namespace mainstay
