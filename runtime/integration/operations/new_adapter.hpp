// Keeps an adapter that was unknown at the time of a restore from starting before `restore resume`.
// The function does no I/O.
#pragma once

#include <optional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the command that pauses `adapter` and starts its verification, or nullopt if none is
// needed. A restore pauses only the adapters that it finds in the records or on its own host. The
// command is needed if another adapter is about to be assigned to a node for the first time, and
// the restored cluster has not been resumed yet.
std::optional<record::Command> rest_new_adapter(const record::StateReader& view,
                                                const std::string& adapter);

}  // namespace mainstay::integration
