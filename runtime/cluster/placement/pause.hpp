// Pauses all adapters and services after a restore, until an operator resumes them. This is needed
// because external systems may have newer data than the restored records. The functions only
// compute the writes.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::placement {

// The value of Placement::paused_by for a pause that a restore caused.
inline constexpr const char* by_restore = "restore";

// Returns the names of all adapters or services that the nodes last reported as defined, including
// those with configuration errors. `tables` selects either adapters or services.
std::set<std::string> defined_in(const record::StateReader& view, const Tables& tables);

// Returns the writes that pause every entry of the placement table, which assigns each adapter or
// service to a node. A name in `defined` that has no entry yet gets a paused entry.
std::vector<record::Action> pause_all(const record::StateReader& view, const Tables& tables,
                                      const std::set<std::string>& defined);

}  // namespace mainstay::placement
