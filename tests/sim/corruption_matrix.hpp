// The corruption matrix tests every combination of a node's file, a kind of damage, and a moment at
// which the damage occurs. Each combination is applied to one of three nodes and to two of five.
// Each case runs a simulated cluster in its own process.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

#include "tests/harness/corruption.hpp"

namespace mainstay::sim {

struct MatrixCase {
  harness::Corruption corruption;
  std::uint32_t nodes = 3;
  std::uint64_t seed = 0;
};

struct MatrixResult {
  MatrixCase which;
  std::vector<harness::DamageOutcome> outcomes;  // The outcome for each damaged node.
  // The number of writes that the cluster acknowledged.
  std::uint64_t acknowledged = 0;
  std::string failure;  // Empty if the case passed.
};

struct MatrixOptions {
  std::uint64_t seed = 1;
  // Each round repeats the cases with other seeds, so it damages other positions in the files.
  std::uint32_t rounds = 1;
  std::uint32_t jobs = 1;
  // Only one in this many cases runs. The selection shifts with each round.
  std::uint32_t one_in = 1;
};

// Runs all cases. Unless `progress` is null, it receives a line for each failure as soon as it
// occurs.
std::vector<MatrixResult> run_matrix(const MatrixOptions& options, std::ostream* progress);

// Formats the report's table, which counts the outcomes for each file and kind of damage.
std::string table_of(const std::vector<MatrixResult>& results);
// Returns one line with the totals of cases, damaged nodes, outcomes, acknowledged writes and
// failures.
std::string summary_of(const std::vector<MatrixResult>& results);

}  // namespace mainstay::sim
