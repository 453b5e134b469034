// A callback for cancelling long-running work on a store, such as a scrub.
#pragma once

#include <functional>

namespace mainstay::store {

// The working thread calls this regularly, at least once per limits::scrub_piece_bytes. If it
// returns false, the work stops.
using GoOn = std::function<bool()>;

inline bool always() {
  return true;
}

}  // namespace mainstay::store
