// A clock for tests, which advances only when the test changes `now`.
#pragma once

#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

struct TestClock final : sys::Clock {
  MonotonicTime now;
  MonotonicTime monotonic() const override { return now; }
  WallTime wall() const override { return {}; }
};

}  // namespace mainstay::adapters
