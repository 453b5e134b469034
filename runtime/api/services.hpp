// Helpers that report the status of services in the API.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/base/json.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::api {

// Returns whether a view that was read at `level` is up to date, how old each node's status report
// is, and which nodes are down. The health of services and adapters is judged with this
// information.
placement::Freshness freshness_of(const Context& context, ReadLevel level = ReadLevel::local);

// Returns the health of all services, by name.
std::map<std::string, placement::Health> services_in(const record::StateReader& view,
                                                     const placement::Freshness& freshness = {});

// Adds the JSON fields that tell where a service or adapter runs, whether it is paused, and which
// nodes could run it.
void add_placement(json::Value& object, const placement::Health& health);

// Returns the status of a backup service. It reads at most `commits_max` of the commits that are
// not yet backed up.
cluster::backups::SavedState backup_status(const record::StateReader& view,
                                           const ClusterView& cluster, const std::string& name,
                                           const placement::Health& service,
                                           std::uint64_t commits_max);

void add_service_letter_routes(Routes& routes);
// Handles GET /v1/recovery, which add_backup_routes() registers.
void show_recovery(const CallPtr& call);

}  // namespace mainstay::api
