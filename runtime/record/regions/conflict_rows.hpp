// How a conflict is stored. Private to this folder.
#pragma once

#include <vector>

#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::record {

// The writes that record a conflict, whose id is made here. An empty `value` is a deletion.
std::vector<Action> conflict_actions(const Conflict& conflict, const Bytes& value);

}  // namespace mainstay::record
