// The command `mainstay flow notices` lists and dismisses an adapter's notices. A notice names a
// document, file or table that a person should check.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_flow_notices_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
