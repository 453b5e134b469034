// Detects that the applier, which applies committed log entries to the records, has stalled, for
// example in a read from a failed disk. Raft cannot detect this, because the log is written by a
// separate thread. The class does no I/O and is not thread-safe.
#pragma once

#include <cstdint>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::replica {

class ApplyWatch {
 public:
  // Even a slow node applies at least one entry within this time.
  static constexpr std::uint32_t stall_ticks = 10'000 / limits::tick_ms;

  // Records that the entries up to `index` were passed to the applier.
  void handed(consensus::Index index) { handed_ = index; }
  void applied(consensus::Index index) {
    if (index <= applied_) return;
    applied_ = index;
    waited_ = 0;
  }
  // `periods` is the number of ticks that have passed.
  void tick(std::uint32_t periods) {
    if (applied_ < handed_ && !is_stalled()) waited_ += periods;
  }

  bool is_stalled() const { return waited_ >= stall_ticks; }

 private:
  consensus::Index handed_ = 0;
  consensus::Index applied_ = 0;
  std::uint32_t waited_ = 0;  // Ticks without progress while entries were waiting.
};

}  // namespace mainstay::replica
