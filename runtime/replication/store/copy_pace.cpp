#include "runtime/replication/store/copy_pace.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "runtime/sys/clock.hpp"

namespace mainstay::store {

namespace {

// Clients are assumed to be still writing for this long after the applied index last changed,
// because the index also stands still while a large batch is applied.
constexpr Millis counts_as_written_for{500};
constexpr int samples_averaged = 32;
// The CPUs are contended if the thread waits for more than an eighth of its running time. With a
// CPU to itself, it waits far less.
constexpr int waiting_divisor = 8;

}  // namespace

void CopyPace::rest_if_busy(std::uint64_t applied) {
  const MonotonicTime now = sys::monotonic_now();
  if (now < next_check_) return;
  const auto times = sys::thread_times();
  const Micros rest = times ? rest_after(*times, applied, now) : Micros{0};
  std::this_thread::sleep_for(rest);
  next_check_ = now + rest + work_time;
}

Micros CopyPace::rest_after(const sys::ThreadTimes& times, std::uint64_t applied,
                            MonotonicTime now) {
  const bool has_applied = std::exchange(applied_, applied) != applied;
  const auto before = std::exchange(previous_, times);
  if (!before) return Micros{0};
  if (has_applied) written_until_ = now + counts_as_written_for;

  const Micros ran = times.running - before->running;
  worked_ += ran;
  recent_.running += ran - recent_.running / samples_averaged;
  recent_.waiting += times.waiting - before->waiting - recent_.waiting / samples_averaged;
  const bool is_contended = recent_.waiting * waiting_divisor > recent_.running;
  if (worked_ < unpaced_time || now >= written_until_ || !is_contended) return Micros{0};
  return std::min<Micros>(rest_factor_ * ran, rest_max);
}

}  // namespace mainstay::store
