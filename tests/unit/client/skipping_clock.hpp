// The system's clock plus the time that a test skips instead of waiting. The HTTP client uses the
// real clock, so each attempt after a skip may take that much longer.
#pragma once

#include "runtime/sys/clock.hpp"

namespace mainstay::client {

class SkippingClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return sys::monotonic_now() + skipped; }
  WallTime wall() const override { return sys::system_clock().wall() + skipped; }

  Millis skipped{};
};

}  // namespace mainstay::client
