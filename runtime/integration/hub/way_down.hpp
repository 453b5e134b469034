// Names the settings of the hub that the previous release does not support.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Returns the event settings that the definition has, or that its adapter may come to need.
std::vector<EventSetting> event_settings(const AdapterDefinition& definition);
// Returns the settings that release 0.9.0 rejects, for the preview of a return to it. It does not
// look into mappings. The return itself has the older daemon check the files on each node.
std::vector<std::string> settings_of_version_six(const AdapterDefinition& definition);

}  // namespace mainstay::integration
