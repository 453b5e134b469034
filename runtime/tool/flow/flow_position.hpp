// The command `mainstay flow position` shows, sets or resets the read position of an adapter.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_position_command(CLI::App& flow, Run& run);

}  // namespace mainstay::tool
