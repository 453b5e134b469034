// What the hub stores only from cluster version 5 on, and what must go before release 0.7.0 runs.
#pragma once

#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::integration {

// From this version on, hub-states has the beginnings of sources and the past factors of items.
inline constexpr record::ClusterVersion beginnings_version = 5;

// Removes some of these rows, and returns whether it did. A standby region cannot remove any.
// Errors: of the port.
Result<bool> remove_rows_of_version_five(cluster::Port& port);

// The settings of a definition that release 0.7.0 rejects. This list only serves the preview of a
// downgrade. The downgrade itself lets the older daemon check the files of each node.
std::vector<std::string> settings_of_version_five(const AdapterDefinition& definition);

}  // namespace mainstay::integration
