// Runs many seeds in worker processes, so that a failed assertion aborts only one seed.
// mainstay-sim and the mutation tests (mutation_gate.hpp) use it.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "tests/harness/simulation.hpp"

namespace mainstay::sim {

struct RunOptions {
  std::uint64_t first = 1;
  std::uint64_t seeds = 100;
  std::uint32_t nodes = 0;  // The cluster size. With 0, each seed chooses it.
  bool liveness = false;
  bool zones = false;
  bool stop_on_failure = false;
  // Runs each seed twice and requires the same trace hash.
  bool twice = false;
  std::uint32_t jobs = 1;
  double seconds_max = 0;  // No seed starts after this time. 0 means no limit.
  std::string dump_to;     // The directory into which replay() writes each node's recorded inputs.
  std::string mutant;      // The planted bug to enable. This requires MAINSTAY_MUTANTS.
};

struct Failure {
  std::uint64_t seed = 0;
  std::string invariant;
  std::string what;
};

struct RunSummary {
  std::uint64_t seeds = 0, failures = 0;
  std::uint64_t events = 0, committed = 0, elections = 0, calls = 0, acknowledged = 0,
                undecided = 0;
  std::uint64_t faults = 0, simulated_us = 0;
  // The numbers of changes read from the change feed, and of replicas that quarantined themselves.
  std::uint64_t changes = 0, quarantines = 0;
  double seconds = 0;
  std::vector<Failure> failed;  // The failures, in the order in which they were found.
};

// `progress` may be null.
RunSummary run(const RunOptions& options, std::ostream* progress);
std::string closing_line(const RunSummary& summary);
std::string replay_command(const RunOptions& options, std::uint64_t seed);

// Runs one seed in this process and writes its transcript to `out`. Returns the exit code.
int replay(std::uint64_t seed, const RunOptions& options, std::ostream& out);

// Replays the recording of a node's last consensus inputs. Returns the exit code.
int replay_dump(const std::string& path, std::ostream& out);

}  // namespace mainstay::sim
