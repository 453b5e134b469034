// The entry point of the region simulator, which runs two regions, an arbiter, clients and an
// external system in virtual time. A seed determines the whole run. docs/testing.md lists the
// checks.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <string>

#include "tests/sim/regions/stage.hpp"

namespace mainstay::sim::regions {

struct RunOptions {
  // The duration of the phase with faults and client requests.
  Millis storm = std::chrono::seconds{130};
  std::ostream* transcript = nullptr;
};

struct RunResult {
  // The scenario, the violated invariant and the details. Empty if the run passed.
  std::optional<std::string> failure;
  Tally tally;
};

RunResult run_seed(std::uint64_t seed, const RunOptions& options = {});

}  // namespace mainstay::sim::regions
