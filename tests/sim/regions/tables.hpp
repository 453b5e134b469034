// Checks that the data that the state machine derives from its records is correct after merges
// between regions.
#pragma once

#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

// Checks the state hash, the counts of each collection, its indexes and its balances. A broken
// bound or a double reversal must have been reported as a conflict, which `stage` has counted.
void check_tables(const Site& site, Stage& stage);

}  // namespace mainstay::sim::regions
