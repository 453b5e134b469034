// How much of a borrowed loop (server.hpp) the clients may have; internal to runtime/http. Its
// owner has work of its own that must be in time, whatever the disk and the clients do. Pure.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "runtime/base/time.hpp"

namespace mainstay::http {

class LoopShare {
 public:
  // So many requests may have to be read before the owner's next event.
  static constexpr std::size_t seats_max = 1024;
  // Clients may stall the loop for half of the time, and may be this much ahead of it.
  static constexpr Millis ahead_max{20};
  // Then they get none for so long.
  static constexpr Millis pause{1000};

  // A connection's place on the loop. Any thread.
  bool take_seat() {
    if (seats_.fetch_add(1) < seats_max) return true;
    leave_seat();
    return false;
  }
  void leave_seat() { seats_.fetch_sub(1); }

  // Any thread.
  bool is_open(MonotonicTime now) const { return now >= open_from_.load(); }

  // Work for clients has stalled the loop, for example in a disk read. On the loop only.
  void spend(MonotonicTime from, MonotonicTime to) {
    even_at_ = std::max(even_at_, from) + 2 * (to - from);
    if (even_at_ - to > ahead_max) open_from_ = std::max(to + pause, even_at_);
  }

 private:
  std::atomic<std::size_t> seats_{0};
  std::atomic<MonotonicTime> open_from_{MonotonicTime{}};
  MonotonicTime even_at_{};  // when the owner will have had as much time as the clients
};

}  // namespace mainstay::http
