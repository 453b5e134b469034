// Whether the processor is short, told by how long ticks wait to be handled. Pure.
#pragma once

#include <algorithm>

#include "runtime/base/time.hpp"

namespace mainstay::replica {

class ProcessorShortage {
 public:
  explicit ProcessorShortage(int ticks_averaged) : ticks_averaged_{ticks_averaged} {}

  // `lateness`: how long this tick waited.
  void tick(Micros lateness) { sum_ += std::min(lateness, counted_max) - sum_ / ticks_averaged_; }
  bool is_short() const { return sum_ >= short_from * ticks_averaged_; }

 private:
  // A thread that finds a free processor is woken in a fraction of this.
  static constexpr Micros short_from{500};
  // Single stalls say nothing about the processor.
  static constexpr Micros counted_max{2000};

  int ticks_averaged_;
  Micros sum_{0};  // a moving average, times the ticks
};

}  // namespace mainstay::replica
