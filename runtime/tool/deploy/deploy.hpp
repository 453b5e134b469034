// `mainstay deploy`, which sets up the hosts of a cluster.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_deploy_command(CLI::App& app, Run& run);

}  // namespace mainstay::tool
