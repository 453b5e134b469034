// The current time for actors. An actor reads only its own clock, so that tests can advance time
// manually.
#pragma once

#include <caf/actor_clock.hpp>
#include <caf/local_actor.hpp>

#include "runtime/base/time.hpp"

namespace mainstay::kit {

inline MonotonicTime now_of(caf::local_actor& self) {
  return std::chrono::time_point_cast<std::chrono::nanoseconds>(self.clock().now());
}

}  // namespace mainstay::kit
