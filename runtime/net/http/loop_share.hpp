// Limits how much of a borrowed event loop the HTTP clients may use. A borrowed loop belongs to
// another component (its "owner"), and serves small HTTP requests in its idle time. The owner has
// time-critical work of its own, which neither the disk nor the clients may delay. The applier has
// a share of the same kind, for the entries that it applies on that loop. The class does no I/O.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "runtime/base/time.hpp"

namespace mainstay::http {

class LoopShare {
 public:
  // The limit on connections on the loop, each of which occupies one "seat". It bounds the number
  // of requests that may have to be read before the owner's next event is handled.
  static constexpr std::size_t seats_max = 1024;
  // Client work may block the loop for half of the time, plus at most this allowance.
  static constexpr Millis ahead_max{20};
  // After the clients have exceeded their share, the loop is closed to them for at least this long.
  static constexpr Millis pause{1000};

  // Reserves a slot for a connection on the loop. Returns false if none is free. Any thread may
  // call this.
  bool take_seat() {
    if (seats_.fetch_add(1) < seats_max) return true;
    leave_seat();
    return false;
  }
  void leave_seat() { seats_.fetch_sub(1); }

  // Returns true if the clients may use the loop. Any thread may call this.
  bool is_open(MonotonicTime now) const { return now >= open_from_.load(); }

  // Records that work for HTTP clients stalled the loop from `from` to `to`, for example in a disk
  // read. The clients then owe the same amount of time to the component that owns the loop. If they
  // owe more than `ahead_max`, client work is barred from the loop. For example, a single stall of
  // 30 ms bars it for one second. Call this only on the loop.
  void spend(MonotonicTime from, MonotonicTime to) {
    even_at_ = std::max(even_at_, from) + 2 * (to - from);
    if (even_at_ - to > ahead_max) open_from_ = std::max(to + pause, even_at_);
  }

 private:
  std::atomic<std::size_t> seats_{0};
  std::atomic<MonotonicTime> open_from_{MonotonicTime{}};
  // The time at which the component that owns the loop will have had it for as long as the clients
  // have stalled it.
  MonotonicTime even_at_{};
};

}  // namespace mainstay::http
