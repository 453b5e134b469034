// Simulates the cluster time under clock steps of days and years, long stops and idle periods. It
// runs the real MajorityClock of each node and the real state machine. It leaves consensus out, so
// that years pass in milliseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace mainstay::sim {

struct ClockViolation {
  std::string invariant;
  std::string what;  // The failure message, with the events that led to it.
};

// The same seed always gives the same result.
std::optional<ClockViolation> run_clock_seed(std::uint64_t seed);

}  // namespace mainstay::sim
