// Declares the command `mainstay restore resume` (alias `take-over`), which resumes the adapters
// and services that a restore has paused. It also finds the adapters and services that are defined
// on this host, so that a restore can pause them.
#pragma once

#include "runtime/base/config/config.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns the names of the adapters and services that have a definition file in the directories of
// `config`.
backup::DefinedNames defined_on_host(const config::Config& config);

void add_take_over_command(CLI::App& restore, Run& run);

}  // namespace mainstay::tool
