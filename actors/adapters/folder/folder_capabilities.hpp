// States the capabilities that all adapters have which exchange files through a folder.
#pragma once

#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters {

integration::Capabilities folder_capabilities(const json::Value& settings);

}  // namespace mainstay::adapters
