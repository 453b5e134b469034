// Loads the alert definition for a running node, where one broken channel must not silence the
// rest.
#pragma once

#include <functional>
#include <string>

#include "runtime/alerts/definition.hpp"

namespace mainstay::alerts {

// The function is thread-safe and works like load_definition(). While the node has no complete
// definition to keep, it returns the valid channels once, and the error on the following calls.
std::function<Result<DefinitionPtr>()> definition_loader(std::string services_directory);

}  // namespace mainstay::alerts
