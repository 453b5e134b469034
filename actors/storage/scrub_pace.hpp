// Throttles a scrub, which verifies all stored data. While the node applies writes, the scrub uses
// about a tenth of a core. On an idle node it runs at full speed.
#pragma once

#include <cstdint>
#include <utility>

#include "runtime/base/time.hpp"

namespace mainstay::storage {

class ScrubPace {
 public:
  ScrubPace(MonotonicTime now, std::uint64_t applied) : working_from_{now}, applied_{applied} {}

  // Returns how long the scrub must sleep before the next row, which may be zero. `applied` is the
  // node's applied index.
  Millis rest(MonotonicTime now, std::uint64_t applied) {
    if (now - working_from_ < work_time) return Millis{0};
    // The node counts as busy for a while after the index has changed, because the index also
    // stands still while the applier works on a large batch or waits for the disk.
    if (std::exchange(applied_, applied) != applied) busy_until_ = now + busy_time;
    const Millis time = now < busy_until_ ? rest_time : Millis{0};
    working_from_ = now + time;
    return time;
  }

 private:
  static constexpr Millis work_time{2}, rest_time{18}, busy_time{500};

  MonotonicTime working_from_;
  MonotonicTime busy_until_;
  std::uint64_t applied_;
};

}  // namespace mainstay::storage
