// The state that all clients of one load generator run share: the measured period, the counters and
// the latency histograms.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "bench/load/options.hpp"
#include "runtime/base/histogram.hpp"

namespace mainstay::bench {

using SteadyTime = std::chrono::steady_clock::time_point;
using Nanoseconds = std::chrono::nanoseconds;

struct Run {
  explicit Run(const Options& asked) : options{asked} {}

  const Options& options;
  // The measured period lasts from `counted_from`, which is the end of the warm-up, until `ends`.
  SteadyTime counted_from;
  SteadyTime ends;
  // The number of the next request in a pool's schedule. It is negative during the warm-up.
  std::int64_t next_arrival = 0;
  std::uint64_t dropped = 0;  // The number of pool requests that became too old to be sent.
  std::uint64_t busy = 0;     // The number of requests that were rejected because of overload.
  Histogram latencies;
  std::uint64_t failures = 0;  // The number of failed attempts in the measured period.
  // The number of successful requests that took more than a second.
  std::uint64_t late_answers = 0;
  SteadyTime last_success;  // The time of the last success of any client.
  Nanoseconds longest_gap{0};
  std::vector<Nanoseconds> client_gaps;  // Each client's longest time between two successes.
  std::size_t active = 0;                // The number of clients that may still send.
  std::uint64_t next_key = 0;            // The next key that a fill writes.
  Histogram interval_latencies;          // The latencies since the last interval line.
  std::uint64_t interval_failures = 0;

  bool counted(SteadyTime at) const { return at >= counted_from && at < ends; }
  // Returns whether a client may still start or retry, at `now`, a request that was due at `since`.
  bool goes_on(SteadyTime now, SteadyTime since) const {
    return (options.by_due ? since : now) < ends;
  }
  bool fills() const { return options.operation == "fill"; }

  // Takes the next request from the pool's schedule and returns the time at which it is due. The
  // caller must send that request.
  SteadyTime take_arrival(SteadyTime now);
  // If a pool request has been due for a second or more, counts it as dropped and returns true.
  bool drop_if_stale(SteadyTime now, SteadyTime since);

  // Records a successful request that was due at `since`. `weight` is the number of records that
  // the request covered.
  void succeeded(SteadyTime now, SteadyTime since, std::uint64_t weight);
  void failed(SteadyTime now);

  // Returns the last line of the program's output, which is a JSON object. `cpu_seconds` is the CPU
  // time of this process in the measured period.
  std::string result(double seconds, double cpu_seconds) const;
  // Returns the line of statistics for the current interval, and starts the next interval.
  std::string interval_line(SteadyTime now);
};

}  // namespace mainstay::bench
