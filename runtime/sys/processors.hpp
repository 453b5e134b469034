// Counts the processors on which this process may run.
#pragma once

#include <cstddef>

#include <sched.h>

namespace mainstay::sys {

inline std::size_t usable_processors() {
  ::cpu_set_t allowed;
  // The call fails if the machine has more processors than fit into a cpu_set_t.
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return CPU_SETSIZE;
  return static_cast<std::size_t>(CPU_COUNT(&allowed));
}

}  // namespace mainstay::sys
