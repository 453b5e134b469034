// adapter check: tries a definition before a node runs it. It changes nothing anywhere.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_adapter_commands(CLI::App& app, Run& run);

}  // namespace mainstay::tool
