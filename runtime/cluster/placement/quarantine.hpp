// Quarantine stops a service or an adapter on all nodes after its code has crashed a node. It is
// stored as a pause in the placement, which is the row that assigns the service or adapter to a
// node. Nodes of earlier releases therefore obey it, and the `resume` command ends it. Does no I/O.
#pragma once

#include <optional>
#include <string>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::placement {

// The value of Placement::paused_by during a quarantine.
inline constexpr const char* by_quarantine = "quarantine";

// Returns the stored placement, or an unassigned placement if none is stored.
Placement find_placement(const record::StateReader& view, const Tables& tables,
                         const std::string& name);

// Returns the reason for the quarantine, or nullopt if the row is not quarantined.
std::optional<std::string> quarantine_of(const Placement& row);

Placement quarantined(Placement row, std::string reason);

// Returns the JSON merge patch that applies an operator's pause or resume to the row. A pause keeps
// an existing quarantine, and a resume ends it.
json::Value pause_patch(const Placement& row, bool paused);

}  // namespace mainstay::placement
