// The system's clock plus the pauses that a test adds to it instead of waiting for them.
#pragma once

#include "runtime/sys/clock.hpp"

namespace mainstay::client {

class PausedClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return sys::monotonic_now() + paused; }
  WallTime wall() const override { return sys::system_clock().wall() + paused; }

  Millis paused{};
};

}  // namespace mainstay::client
