// Time types. Monotonic time, wall-clock time and hybrid logical time have separate types, so they
// cannot be mixed by accident.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>

namespace mainstay {

using Millis = std::chrono::milliseconds;
using Micros = std::chrono::microseconds;

// A time on one process's monotonic clock. It is meaningless in another process.
using MonotonicTime = std::chrono::time_point<std::chrono::steady_clock, std::chrono::nanoseconds>;
// Wall-clock time in UTC.
using WallTime = std::chrono::time_point<std::chrono::system_clock, std::chrono::nanoseconds>;

// One node's view of the cluster time and of clock problems. See docs/operations-reference.md.
struct ClockStatus {
  // The cluster time in milliseconds since 1970, or 0 if too few clocks are known.
  std::uint64_t millis = 0;
  bool confirmed = false;          // A majority of the voters' clocks confirm the cluster time.
  std::int64_t difference_ms = 0;  // This node's clock minus the cluster time.
  // The size of the last jump that most clocks made, or 0 once the jump is acknowledged.
  std::int64_t jump_ms = 0;
  // The amount by which the last write's timestamp is ahead of the cluster time. 0 if it is not
  // ahead.
  std::uint64_t stored_ahead_ms = 0;
};

// A hybrid logical clock stamp (Kulkarni et al., "Logical Physical Clocks", 2014). It consists of
// wall-clock milliseconds since 1970 and a counter. The counter keeps causally related stamps
// increasing when wall clocks stand still or step back.
struct HlcStamp {
  std::uint64_t millis = 0;
  std::uint32_t counter = 0;

  auto operator<=>(const HlcStamp&) const = default;
};

// Returns the stamp that follows `last` at the given wall-clock time. It is always greater than
// `last`.
constexpr HlcStamp next_stamp(HlcStamp last, std::uint64_t wall_millis) {
  if (wall_millis > last.millis) return HlcStamp{wall_millis, 0};
  // A full counter carries over into the milliseconds. The counter can fill up if the clock was
  // once far ahead, because it then keeps growing for days until the wall clock catches up.
  if (last.counter == UINT32_MAX) return HlcStamp{last.millis + 1, 0};
  return HlcStamp{last.millis, last.counter + 1};
}

}  // namespace mainstay
