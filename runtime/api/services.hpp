// Helpers that report the status of services in the API. Internal to runtime/api.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/base/json.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/placement/health.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::api {

// Returns how current the data is for a view that was read at `level`, and which nodes are down by
// the doctor's criteria.
placement::Freshness freshness_of(const Context& context, ReadLevel level = ReadLevel::local);

std::map<std::string, placement::Health> services_in(const record::StateReader& view,
                                                     const placement::Freshness& freshness = {});

// Adds the JSON fields about placement, which services and adapters have in common.
void add_placement(json::Value& object, const placement::Health& health);

// Returns the status of a backup service. It reads at most `commits_max` of the commits that are
// not yet backed up.
cluster::backups::SavedState backup_status(const record::StateReader& view,
                                           const ClusterView& cluster, const std::string& name,
                                           const placement::Health& service,
                                           std::uint64_t commits_max);

void add_service_letter_routes(Routes& routes);

}  // namespace mainstay::api
