// Implements `mainstay restart --rolling`, which restarts the nodes one at a time and keeps a
// quorum throughout.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_restart_command(CLI::App& app, Run& run);

}  // namespace mainstay::tool
