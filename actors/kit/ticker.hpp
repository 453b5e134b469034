// The periodic tick of an actor, and its schedule.
#pragma once

#include <cstdint>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::kit {

// One tick. `periods` is the number of periods since the previous tick was sent, and the receiver
// advances its timers by that number. It is normally 1, and higher after a delay.
struct Tick {
  std::uint32_t periods = 1;
  MonotonicTime due{};  // The time at which the tick should have been sent.
  Micros lateness{0};   // How long after `due` the tick was sent.
};

// Computes when ticks are due. The times passed to it must not decrease.
class TickPace {
 public:
  TickPace(Millis period, MonotonicTime start) : period_{period}, next_{start + period} {}

  MonotonicTime next_due() const { return next_; }
  // Returns the tick for all periods that have ended. Call it at or after next_due().
  Tick wake(MonotonicTime now);

 private:
  const Millis period_;
  MonotonicTime next_;
};

}  // namespace mainstay::kit

MAINSTAY_OWN_MESSAGE(mainstay::kit::Tick)
