// flow status: where adapters run, and what waits.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_status_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
