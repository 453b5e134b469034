// The mutation gate tests the simulator itself. It enables each planted bug of mutants.def in turn,
// and requires the simulator to catch it. This code is built only into mainstay-sim-mutants.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "tests/sim/runner.hpp"

namespace mainstay::sim {

struct Mutant {
  std::string name;
  std::string kind;      // How the bug is caught: "safety", "liveness" or "zones".
  std::string sentence;  // A description of the bug.
};
std::vector<Mutant> all_mutants();

// Enables each bug in `names`, or every bug if `names` is empty, and runs up to options.seeds seeds
// until one fails. Prints a table and returns true if all bugs were caught.
bool run_gate(const std::vector<std::string>& names, const RunOptions& options, std::ostream& out);

}  // namespace mainstay::sim
