// Shows whether a thread has waited for the disk while it read mapped memory.
#pragma once

#include <cstdint>

#include <sys/resource.h>

namespace mainstay::sys {

// Returns the number of major page faults since the calling thread started.
inline std::int64_t major_faults_of_thread() {
  ::rusage used{};
  return ::getrusage(RUSAGE_THREAD, &used) == 0 ? used.ru_majflt : 0;
}

}  // namespace mainstay::sys
