#include "runtime/sys/thread_times.hpp"

#include <cstdint>
#include <ctime>
#include <fstream>

namespace mainstay::sys {

// The running time comes from the thread's CPU clock, because the value in `schedstat` advances
// only with the scheduler's ticks.
std::optional<ThreadTimes> thread_times() {
  std::ifstream file{"/proc/thread-self/schedstat"};
  std::int64_t coarse_ns = 0;
  std::int64_t waiting_ns = 0;
  timespec running{};
  if (!(file >> coarse_ns >> waiting_ns) || ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &running) != 0)
    return std::nullopt;
  return ThreadTimes{std::chrono::seconds{running.tv_sec} + Micros{running.tv_nsec / 1000},
                     Micros{waiting_ns / 1000}};
}

}  // namespace mainstay::sys
