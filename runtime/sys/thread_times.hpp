// Reads the scheduler's statistics for one thread.
#pragma once

#include <optional>

#include "runtime/base/time.hpp"

namespace mainstay::sys {

struct ThreadTimes {
  Micros running{0};
  Micros waiting{0};  // The time in which the thread was ready to run but had no processor.
};

// Returns the calling thread's times since it started, or nullopt if the kernel does not record
// them.
std::optional<ThreadTimes> thread_times();

}  // namespace mainstay::sys
