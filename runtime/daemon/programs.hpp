// Checks the programs of durable actors. Each kind of actor has a definition file, which names an
// external program that runs the actors' code. Every node that has such a program checks it, also
// in a standby region.
#pragma once

#include "actors/service_host/definition.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Wraps a source of definitions, so that each actor kind gets the last definition that passed its
// check. From the first call on, each kind has a checking thread, and a copy of its program in the
// subdirectory "programs" of the data directory.
service_host::DefinitionsProvider with_checked_programs(service_host::DefinitionsProvider provider,
                                                        const sys::Path& data_directory);

// Starts the installed program once as a test.
// REQUIRES: definition.runs_actors().
Result<void> check_program(const service_host::Definition& definition);

}  // namespace mainstay::daemon
