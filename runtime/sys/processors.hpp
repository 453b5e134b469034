// How many processors this process may run on.
#pragma once

#include <cstddef>

#include <sched.h>

namespace mainstay::sys {

inline std::size_t usable_processors() {
  ::cpu_set_t allowed;
  // It fails where the machine has more than fit into the set.
  if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return CPU_SETSIZE;
  return static_cast<std::size_t>(CPU_COUNT(&allowed));
}

}  // namespace mainstay::sys
