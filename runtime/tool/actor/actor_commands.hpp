// `mainstay actor`, which creates projects for durable actors, calls actors and shows them.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_actor_commands(CLI::App& app, Run& run);
void add_actor_new_command(CLI::App& actor, Run& run);

}  // namespace mainstay::tool
