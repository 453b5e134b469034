// Decides how long a request waits to be batched with others. A batch is called a round. Its
// requests share one Raft read-index request and one log entry, which saves work under load.
//
// A request waits until `period` after the start of the last round, but only if all of these hold:
//
//   - The server is busy.
//   - Recent waits were useful, which means that they gathered several requests.
//   - The request's connection was idle for much longer than the wait. Otherwise, waiting would
//     slow down a client that sends its next request as soon as it has a response.
//
// The class does no I/O.
#pragma once

#include <cstddef>

#include "runtime/base/time.hpp"

namespace mainstay::http {

class RoundPace {
 public:
  static constexpr Millis period{2};
  // The server counts as busy if `busy_requests` arrive within `busy_within`, which is a rate of
  // 1,000 requests per second.
  static constexpr std::size_t busy_requests = 32;
  static constexpr Millis busy_within{32};
  // A request waits for at most 1/`idle_per_wait` of the time for which its connection was idle.
  static constexpr int idle_per_wait = 4;
  // Requests may wait briefly so that they are handled as a batch. A wait is useless if it gathers
  // fewer than `useful_requests_min` requests. This happens if a single client uses many
  // connections in turn. After `useless_waits_max` such waits in a row, waiting is disabled for the
  // duration `rest`.
  static constexpr std::size_t useful_requests_min = 3;
  static constexpr int useless_waits_max = 8;
  static constexpr Millis rest{1000};

  // Records the arrival of a request, whose connection has been idle since `idle_since`. Returns
  // the latest time at which its round must start, which is `now` or later.
  MonotonicTime arrived(MonotonicTime idle_since, MonotonicTime now) {
    if (++counted_ == busy_requests) {
      if (now - counted_since_ <= busy_within) busy_until_ = now + 2 * busy_within;
      counted_ = 0;
      counted_since_ = now;
    }
    const MonotonicTime due = last_round_ + period;
    // The request may wait for the next batch (round) only if its connection was already idle when
    // the last round began, and if the wait is short compared with that idle time.
    const bool is_patient =
        idle_since < last_round_ && (due - now) * idle_per_wait <= now - idle_since;
    return is_patient && now < due && now < busy_until_ && now >= rests_until_ ? due : now;
  }

  void begin_round(MonotonicTime now) { last_round_ = now; }
  // Records that a wait ran until its end and gathered this many requests.
  void waited(std::size_t requests, MonotonicTime now) {
    useless_waits_ = requests < useful_requests_min ? useless_waits_ + 1 : 0;
    if (useless_waits_ >= useless_waits_max) rests_until_ = now + rest;
  }

 private:
  std::size_t counted_ = 0;
  MonotonicTime counted_since_{}, busy_until_{}, last_round_{}, rests_until_{};
  int useless_waits_ = 0;  // Counts consecutive waits only.
};

}  // namespace mainstay::http
