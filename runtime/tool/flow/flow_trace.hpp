// The command `mainstay flow trace` shows the path of one document, such as an order, through all
// connected systems.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_trace_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
