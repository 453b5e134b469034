// The command `mainstay adapter check` tests an adapter definition before a node runs it. The
// command changes neither the cluster nor the external system.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_adapter_commands(CLI::App& app, Run& run);

}  // namespace mainstay::tool
