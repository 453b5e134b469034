// Loads the alert definition for a running node. There, one invalid channel must not disable the
// alerts on the other channels.
#pragma once

#include <functional>
#include <string>

#include "runtime/operations/alerts/definition.hpp"

namespace mainstay::alerts {

// Returns a thread-safe function that works like load_definition(), except for a definition with
// invalid channels. If the node has no fully valid earlier definition to keep, the function returns
// the valid channels on one call, and the error on the following calls.
std::function<Result<DefinitionPtr>()> definition_loader(std::string services_directory);

}  // namespace mainstay::alerts
