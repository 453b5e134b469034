// Keeps an adapter that was unknown at the time of a restore from starting before `restore resume`.
// The function does no I/O.
#pragma once

#include <optional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::backup {

// A restore sees only the definitions on its own host. If the restored cluster is not resumed yet,
// this returns the command that pauses an adapter which is about to be placed for the first time.
std::optional<record::Command> rest_new_adapter(const record::StateReader& view,
                                                const std::string& adapter);

}  // namespace mainstay::backup
