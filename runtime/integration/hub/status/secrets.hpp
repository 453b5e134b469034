// Hides the secrets in adapter definitions and mappings. The functions are pure.
//
// Credentials belong in separate files, but users also write them into URLs, headers and request
// bodies. A value in one of these is therefore hidden unless it is known to be harmless.
#pragma once

#include "runtime/base/json.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::integration {

// Hides the secrets in a definition's settings. `definition` is the parsed TOML file, so it has no
// comments. `capabilities` are those of its kind.
json::Value definition_without_secrets(json::Value definition, const Capabilities& capabilities);

// Hides the secrets in a mapping or its output. There, a secret can be recognized only by its field
// name or its appearance, such as "Bearer …".
json::Value without_secrets(json::Value value);

}  // namespace mainstay::integration
