// Forecasts when a disk will be full, from the recent trend of its free space. The class does no
// I/O and is not thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/base/time.hpp"

namespace mainstay::alerts {

class DiskTrend {
 public:
  // Records the usable space. At most one sample per minute is kept.
  void observe(MonotonicTime now, std::uint64_t usable_bytes);
  // Returns the seconds until the disk is full. Returns nullopt unless the space shrinks steadily
  // and will be used up within a week.
  std::optional<std::uint64_t> seconds_left() const;

 private:
  struct Sample {
    MonotonicTime time;
    double bytes = 0;
  };
  double steady_bytes_per_second(std::size_t minutes) const;

  std::deque<Sample> samples_;  // The newest sample is first.
};

}  // namespace mainstay::alerts
