// Checks the invariants of one Raft core, and of several cores together. The simulator checks them
// after each event, and tests check them in their teardown. Each function returns a description of
// the first violation, or an empty string.
#pragma once

#include <string>
#include <vector>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus {

// Checks one core at one moment.
std::string violation(const Status& status);

// Checks the same core before and after any number of inputs, without a restart in between.
std::string violation(const Status& before, const Status& after);

// Checks that the cores of one group have at most one leader per term.
std::string violation(const std::vector<Status>& group);

}  // namespace mainstay::consensus
