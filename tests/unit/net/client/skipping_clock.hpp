// A test clock that shows the system time plus the time that a test has skipped instead of waiting.
// The HTTP client compares deadlines with the real clock, so an attempt after a skip may wait
// longer by the skipped time.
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
