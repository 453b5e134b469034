// Records the clients' view of a torture run over time. For each second, it stores the number of
// requests, their latencies and how many were late. It also stores the times of errors, and the
// gaps in which no write was acknowledged or no read got a response.
//
// Its memory is bounded by a fixed size per second and by `gaps_max` entries in each list.
// Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::torture {

// A request counts as available if it gets a response within this time.
inline constexpr Millis in_time{1000};
// The pause between two requests of one client. The load is moderate, like that of a factory, so
// that the test measures the faults and not a saturated machine.
inline constexpr Millis pace{25};
// Runs with several sites use a slower pace, because they have more nodes on the same machine.
inline constexpr Millis sites_pace{150};
// A shorter interval without an acknowledged write is normal, and is not recorded as a gap.
inline constexpr Millis gap_min{50};
inline constexpr std::size_t gaps_max = 100'000;

// A latency histogram. Each bucket ("band") is 20% wider than the one before, so a quantile is at
// most 20% too high.
class Bands {
 public:
  void add(Micros latency);
  void add(const Bands& other);
  std::uint64_t total() const { return total_; }
  Micros quantile(double share) const;  // Returns 0 if the histogram is empty.
  Micros max() const { return max_; }

 private:
  static constexpr std::size_t count = 80;  // Covers 100 µs to more than 100 s.
  std::array<std::uint32_t, count> bands_{};
  std::uint64_t total_ = 0;
  Micros max_{0};
};

struct Gap {
  Millis from{};  // Measured from the start of the run.
  Millis lasted{};
};

// How a request ended, from the client's point of view.
enum class RequestEnd : std::uint8_t {
  read,      // A read returned the data, or reported that it does not exist.
  written,   // A write was acknowledged.
  answered,  // Another normal response, such as a failed condition.
  error,     // An unexpected rejection.
  nothing,   // No definite response.
};

class Timeline {
 public:
  explicit Timeline(MonotonicTime begin, Millis client_pace = pace)
      : begin_{begin}, pace_{client_pace}, writes_{begin}, reads_{begin} {}

  Millis client_pace() const { return pace_; }

  struct Second {
    Bands latency;
    std::uint32_t late = 0;  // Requests without a definite response within `in_time`.
    // The late requests that were never sent, because their client was still waiting for an earlier
    // response.
    std::uint32_t unsent = 0;

    std::uint64_t requests() const { return latency.total() + unsent; }
  };

  // Records a request that began at `began` and has just ended.
  void ended(MonotonicTime began, MonotonicTime now, RequestEnd end);
  // Marks the end of the load, which closes any open gap.
  void stop(MonotonicTime now);

  Millis since_begin(MonotonicTime time) const;
  // Returns the statistics of each second since the start of the run.
  std::vector<Second> seconds() const;
  std::uint64_t requests() const;
  std::uint64_t late() const;
  // Returns the latency histogram of the whole run.
  Bands overall() const;
  // Returns the longest interval without an acknowledged write that overlaps [from, to].
  Millis longest_gap(Millis from, Millis to) const;
  Millis longest_read_gap(Millis from, Millis to) const;
  // Counts the requests that ended in [from, to] with an error or without a definite response.
  std::uint64_t errors(Millis from, Millis to) const;
  // Returns the highest latency in the seconds that overlap [from, to].
  Millis longest_request(Millis from, Millis to) const;
  // Returns the intervals of at least `gap_min` without an acknowledged write.
  std::vector<Gap> gaps() const;

 private:
  // The time of the last response of one kind, and the gaps between such responses.
  struct Answers {
    MonotonicTime last;
    std::vector<Gap> gaps = {};
  };
  // The caller must hold `mutex_` for these three functions.
  Second& second_of(MonotonicTime time);
  void end_gap(Answers& answers, MonotonicTime now) const;
  static Millis longest(const Answers& answers, Millis from, Millis to);

  const MonotonicTime begin_;
  const Millis pace_;
  mutable std::mutex mutex_;
  std::vector<Second> seconds_;
  Answers writes_, reads_;
  std::vector<Millis> errors_;  // The time of each error.
  std::uint64_t requests_ = 0, late_ = 0;
};

}  // namespace mainstay::torture
