// Decides when a leader limits itself to one log entry per tick. It does so while it is short of
// CPU time and most of its requests are reads. Writes then wait up to one tick longer, and all
// nodes can spend the saved time on reads (docs/design.md). Does no I/O.
#pragma once

#include <cstddef>

#include "runtime/base/time.hpp"
#include "runtime/replication/replica/processor_shortage.hpp"

namespace mainstay::replica {

class EntryPace {
 public:
  // Counts one read round, which is a request for the commit index that serves a group of
  // linearizable reads.
  void count_read_round() { ++read_rounds_; }
  void count_writes(std::size_t writes) { writes_ += writes; }

  // `lateness` is how long this tick waited before it was handled.
  void tick(Micros lateness) {
    shortage_.tick(lateness);
    one_a_tick_ = shortage_.is_short() && read_rounds_ >= read_rounds_min &&
                  writes_ <= writes_a_round_max * read_rounds_;
    read_rounds_ = writes_ = 0;
  }

  // Returns whether the leader should propose only one log entry per tick. The result is valid
  // until the next tick.
  bool one_a_tick() const { return one_a_tick_; }

 private:
  static constexpr int ticks_averaged = 8;
  // Entries are limited to one per tick only if the tick had at least this many read rounds.
  // Services and health checks alone cause fewer.
  static constexpr std::size_t read_rounds_min = 4;
  // Entries are limited to one per tick only if there are at most this many writes per read round,
  // so that most requests are reads. The leader cannot count the reads themselves, but a round
  // serves several when CPU time is short.
  static constexpr std::size_t writes_a_round_max = 2;

  ProcessorShortage shortage_{ticks_averaged};
  std::size_t read_rounds_ = 0, writes_ = 0;  // since the last tick
  bool one_a_tick_ = false;
};

}  // namespace mainstay::replica
