// The command `mainstay flow status` shows on which node each adapter runs, its state and its
// pending work.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_status_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
