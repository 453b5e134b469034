// flow trace: the way of one document through all systems.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_trace_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
