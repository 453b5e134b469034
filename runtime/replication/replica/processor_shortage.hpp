// Detects a shortage of CPU time from how long timer ticks wait before they are handled. Does no
// I/O.
#pragma once

#include <algorithm>

#include "runtime/base/time.hpp"

namespace mainstay::replica {

class ProcessorShortage {
 public:
  explicit ProcessorShortage(int ticks_averaged) : ticks_averaged_{ticks_averaged} {}

  // Adds a sample to the moving average. `lateness` is how long this tick waited.
  void tick(Micros lateness) { sum_ += std::min(lateness, counted_max) - sum_ / ticks_averaged_; }
  bool is_short() const { return sum_ >= short_from * ticks_averaged_; }

 private:
  // The average lateness that counts as a shortage. With a free CPU, a thread wakes up in a
  // fraction of this time.
  static constexpr Micros short_from{500};
  // Each sample is capped, because a single long stall does not indicate a CPU shortage.
  static constexpr Micros counted_max{2000};

  int ticks_averaged_;
  Micros sum_{0};  // The moving average of the lateness, times `ticks_averaged_`.
};

}  // namespace mainstay::replica
