// Parses the settings of the `edi` adapter.
#pragma once

#include <string>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/edi/edi_adapter.hpp"

namespace mainstay::adapters {

// Reads all settings except the folder's location. Paths of guide files are relative to
// `directory`. Errors: invalid_argument, also if a guide file cannot be read.
Result<EdiAdapterOptions> take_edi_options(Settings& settings, const std::string& directory);

}  // namespace mainstay::adapters
