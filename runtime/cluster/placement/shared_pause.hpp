// Replicates an operator's pause of an adapter or a service to the other region. A pause is stored
// in the placement, which is the row that assigns the adapter or service to a node. Placements are
// local to a region, so a paired cluster also stores the pause in a replicated collection. Both
// regions then update their placements from that collection. Does no I/O.
#pragma once

#include <string>
#include <vector>

#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::placement {

// The replicated collection of pauses. Its keys are adapter/<name> and service/<name>. Both regions
// may write to it.
inline constexpr const char* shared_pauses = "hub-pauses";

record::Command declare_shared_pauses();

// Returns the writes that replicate a pause or a resume to the other region. The result is empty if
// there is no peer, or if the service runs in both regions.
std::vector<record::Action> share_pause(const record::StateReader& view, const Tables& tables,
                                        const std::string& name, bool paused);

bool has_shared_pause(const record::StateReader& view, const RegionRole& role, const Tables& tables,
                      const std::string& name);

// Returns the commands that update the local placements to match the shared pauses. A quarantine
// (an automatic pause after a crash) is local to one region, so it is left unchanged.
std::vector<record::Command> follow_shared_pauses(const record::StateReader& view,
                                                  const RegionRole& role, const Tables& tables);

}  // namespace mainstay::placement
