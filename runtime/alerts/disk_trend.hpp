// Forecasts when a disk will be full. Pure; one thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/base/time.hpp"

namespace mainstay::alerts {

class DiskTrend {
 public:
  // Keeps one value a minute, however often it is called.
  void observe(MonotonicTime now, std::uint64_t usable_bytes);
  // Empty unless the space shrinks steadily and will be used up within a week.
  std::optional<std::uint64_t> seconds_left() const;

 private:
  struct Sample {
    MonotonicTime time;
    double bytes = 0;
  };
  double steady_bytes_per_second(std::size_t minutes) const;

  std::deque<Sample> samples_;  // The newest is first.
};

}  // namespace mainstay::alerts
