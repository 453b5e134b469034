// Prepares the hub for a downgrade to a release that does not support some of its rows or settings.
#pragma once

#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::integration {

// From this cluster version on, `hub-states` holds two more kinds of rows: the lists of source rows
// that predate an adapter's first start, and the former unit conversion factors of items.
inline constexpr record::ClusterVersion beginnings_version = 5;

// Removes one batch of the rows that `beginnings_version` introduced, and returns whether it
// removed any. A standby region cannot remove them. Errors: those of the port.
Result<bool> remove_rows_of_version_five(cluster::Port& port);

// Returns the settings of a definition that release 0.7.0 rejects. The list is used only for the
// preview of a downgrade. The downgrade itself has the older daemon check the files on each node.
std::vector<std::string> settings_of_version_five(const AdapterDefinition& definition);
// Returns the declared message types and `changed_bookings`, which releases before 0.9.0 reject.
std::vector<std::string> contract_settings(const AdapterDefinition& definition);

// A setting that release 0.9.0 rejects, and without which the hub holds some event.
struct EventSetting {
  std::string path;  // As in a held dead letter (letters/holds.hpp).
  std::string event;
  bool is_declared = false;
};
// Returns the settings that the definition has, or that its adapter may come to need.
std::vector<EventSetting> event_settings(const AdapterDefinition& definition);
// Like settings_of_version_five(), but for release 0.9.0. It does not look into mappings.
std::vector<std::string> settings_of_version_six(const AdapterDefinition& definition);

}  // namespace mainstay::integration
