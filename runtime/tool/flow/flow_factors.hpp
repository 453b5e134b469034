// flow factors: lists an item's replaced conversion factors, and drops a mistyped one.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_factors_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
