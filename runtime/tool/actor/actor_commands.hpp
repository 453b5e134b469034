// The `mainstay actor` commands, which create, deploy and run programs of durable actors, and call,
// show and delete actors. A "kind" is a type of actors with common code, and a "key" identifies one
// actor of that kind.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_actor_commands(CLI::App& app, Run& run);
void add_actor_new_command(CLI::App& actor, Run& run);
void add_actor_deploy_command(CLI::App& actor, Run& run);
void add_actor_run_command(CLI::App& actor, Run& run);

}  // namespace mainstay::tool
