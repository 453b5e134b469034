// A shorthand for points in monotonic time, for tests that control the clock.
#pragma once

#include "runtime/base/time.hpp"

namespace mainstay {

inline MonotonicTime at(int millis) {
  return MonotonicTime{Millis{millis}};
}

}  // namespace mainstay
