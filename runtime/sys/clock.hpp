// An interface to the monotonic clock and the wall clock.
#pragma once

#include "runtime/base/time.hpp"

namespace mainstay::sys {

// Implementations must be thread-safe.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual MonotonicTime monotonic() const = 0;
  virtual WallTime wall() const = 0;
};

// Returns the operating system's clocks. The object lives as long as the process.
Clock& system_clock();
inline MonotonicTime monotonic_now() {
  return system_clock().monotonic();
}

inline std::uint64_t millis_of(WallTime time) {
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<Millis>(time.time_since_epoch()).count());
}

}  // namespace mainstay::sys
