// The `mainstay actor` commands, which create projects for durable actors, and call, show and
// delete actors.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_actor_commands(CLI::App& app, Run& run);
void add_actor_new_command(CLI::App& actor, Run& run);

}  // namespace mainstay::tool
