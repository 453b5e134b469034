// Switches on the planted bug that LAB_MUTANT names, before the daemon's main() runs.
#include <cstdlib>

#include "runtime/base/mutant.hpp"

namespace {

[[gnu::constructor]] void choose_mutant() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): No other thread exists yet.
  if (const char* name = std::getenv("LAB_MUTANT")) mainstay::active_mutant = name;
}

}  // namespace
