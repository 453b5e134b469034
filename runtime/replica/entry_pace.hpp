// When a leader begins only one entry a tick: while its processor is short and most of what it is
// asked are reads. Writes then wait up to a tick longer, and what their entries would have cost all
// nodes goes to the reads (docs/decisions/0015-fewer-messages.md). Pure.
#pragma once

#include <cstddef>

#include "runtime/base/time.hpp"
#include "runtime/replica/processor_shortage.hpp"

namespace mainstay::replica {

class EntryPace {
 public:
  void count_read_round() { ++read_rounds_; }
  void count_writes(std::size_t writes) { writes_ += writes; }

  // `lateness`: how long this tick waited to be handled.
  void tick(Micros lateness) {
    shortage_.tick(lateness);
    one_a_tick_ = shortage_.is_short() && read_rounds_ >= read_rounds_min &&
                  writes_ <= writes_a_round_max * read_rounds_;
    read_rounds_ = writes_ = 0;
  }

  // Until the next tick.
  bool one_a_tick() const { return one_a_tick_; }

 private:
  static constexpr int ticks_averaged = 8;
  // In a tick: more than services and health checks ask for.
  static constexpr std::size_t read_rounds_min = 4;
  // The leader does not learn how many reads a round holds; where the processor is short, several.
  static constexpr std::size_t writes_a_round_max = 2;

  ProcessorShortage shortage_{ticks_averaged};
  std::size_t read_rounds_ = 0, writes_ = 0;  // since the last tick
  bool one_a_tick_ = false;
};

}  // namespace mainstay::replica
