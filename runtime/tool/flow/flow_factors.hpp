// The command `mainstay flow factors` lists the unit conversion factors that an item had earlier.
// It can also delete a mistyped factor.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_factors_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
