// The command `mainstay alerts test`.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_alert_commands(CLI::App& app, Run& run);

}  // namespace mainstay::tool
