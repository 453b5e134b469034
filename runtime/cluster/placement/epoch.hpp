// Epoch fencing for adapters and services. A placement is the replicated row that assigns an
// adapter or service to one node, its owner. The row's epoch increases with every assignment. Each
// commit of the owner has the condition that the epoch is unchanged, so a replaced owner can no
// longer write. It also cannot start an external action that requires a commit first.
#pragma once

#include <cstdint>
#include <string_view>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::placement {

// Returns a write condition that holds while the placement of `name` has this epoch.
record::RecordCheck check_of(const Tables& tables, std::string_view name, std::uint64_t epoch);
// Returns whether the command was rejected because the placement's epoch has changed.
bool is_over(const Tables& tables, const record::Outcome& outcome, const record::Command& command);

}  // namespace mainstay::placement
