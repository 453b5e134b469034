// Checks the programs of durable actors on every node that has them, also in a standby region.
#pragma once

#include "actors/service_host/definition.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Replaces the definition of each kind of actors with the one that last passed its check. From the
// first look on, each kind has a thread, and a copy in the subdirectory "programs".
service_host::LookAtDefinitions with_checked_programs(service_host::LookAtDefinitions look,
                                                      const sys::Path& data_directory);

// Starts the installed program once. REQUIRES: definition.runs_actors().
Result<void> check_program(const service_host::Definition& definition);

}  // namespace mainstay::daemon
