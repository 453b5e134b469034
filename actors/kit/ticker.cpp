#include "actors/kit/ticker.hpp"

namespace mainstay::kit {

Tick TickPace::wake(MonotonicTime now) {
  const MonotonicTime due = next_;
  // `passed` counts the period that ended at `due`, and every period that has ended since.
  const auto passed = static_cast<std::uint32_t>((now - due) / period_) + 1;
  next_ += period_ * passed;  // The schedule stays fixed, so delays do not accumulate.
  return {passed, due, std::chrono::duration_cast<Micros>(now - due)};
}

}  // namespace mainstay::kit
