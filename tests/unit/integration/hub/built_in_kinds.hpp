// Gives a test's definition the capabilities that a built-in kind of adapter states.
#pragma once

#include <string>

#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

const AdapterKinds& built_in_kinds();

// Sets the definition's kind, settings and capabilities. `settings` is JSON text.
void use_kind(AdapterDefinition& definition, const std::string& kind,
              const std::string& settings = "{}");

}  // namespace mainstay::integration
