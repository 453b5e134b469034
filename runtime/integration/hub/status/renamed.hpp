// An adapter's name is its identity. After its definition file is renamed, it would read and send
// everything again, so it starts paused. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/heartbeat.hpp"

namespace mainstay::integration {

// The value of Placement::paused_by.
inline constexpr const char* by_rename = "rename";

// A hash of the adapter's kind and of the address of its external system.
std::string target_of(const AdapterDefinition& definition);

// The adapter whose definition has vanished, and which has exchanged data on one of these paths
// with the same target. "" if there is none.
std::string predecessor_of(const record::StateReader& view, const std::vector<PathRow>& paths);

// The actions that pause an adapter that has never started and has a predecessor.
std::vector<record::Action> pause_if_renamed(const record::StateReader& view,
                                             const AdapterDefinition& definition);

}  // namespace mainstay::integration
