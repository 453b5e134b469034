// Decides how long a request waits for others, so that they share one read round and one log entry.
// A client that sends its next request as soon as it has an answer would only lose by waiting. Only
// requests of connections that were idle for much longer therefore wait. Pure.
#pragma once

#include <cstddef>

#include "runtime/base/time.hpp"

namespace mainstay::http {

class RoundPace {
 public:
  static constexpr Millis period{2};
  // Requests wait only from 1,000 requests per second.
  static constexpr std::size_t busy_requests = 32;
  static constexpr Millis busy_within{32};
  // A request waits for at most this fraction of the time for which its connection was idle.
  static constexpr int idle_per_wait = 4;
  // One client may use many connections in turn. Nobody joins its requests, so the waits stop.
  static constexpr std::size_t useful_requests_min = 3;
  static constexpr int useless_waits_max = 8;
  static constexpr Millis rest{1000};

  // A request has arrived. Returns the latest start of its round, which is `now` or later.
  MonotonicTime arrived(MonotonicTime idle_since, MonotonicTime now) {
    if (++counted_ == busy_requests) {
      if (now - counted_since_ <= busy_within) busy_until_ = now + 2 * busy_within;
      counted_ = 0;
      counted_since_ = now;
    }
    const MonotonicTime due = last_round_ + period;
    const bool is_patient =
        idle_since < last_round_ && (due - now) * idle_per_wait <= now - idle_since;
    return is_patient && now < due && now < busy_until_ && now >= rests_until_ ? due : now;
  }

  void begin_round(MonotonicTime now) { last_round_ = now; }
  // A wait has lasted until its end, and has gathered so many requests.
  void waited(std::size_t requests, MonotonicTime now) {
    useless_waits_ = requests < useful_requests_min ? useless_waits_ + 1 : 0;
    if (useless_waits_ >= useless_waits_max) rests_until_ = now + rest;
  }

 private:
  std::size_t counted_ = 0;
  MonotonicTime counted_since_{}, busy_until_{}, last_round_{}, rests_until_{};
  int useless_waits_ = 0;  // in a row
};

}  // namespace mainstay::http
