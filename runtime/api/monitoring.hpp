// The routes that show who the caller is and what has happened recently. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"

namespace mainstay::api {

void add_identity_routes(Routes& routes);
void add_sla_routes(Routes& routes);
void add_metric_history_routes(Routes& routes);
void add_event_routes(Routes& routes);
void add_alert_routes(Routes& routes);
void add_audit_list_routes(Routes& routes);

// The query parameter `since`, or the epoch if it is not given. Errors: invalid_argument.
Result<WallTime> since_parameter(const http::Request& request);

// The result of GET /v1/cluster/time.
json::Value cluster_time_value(const record::StateReader& view, const ClusterView& cluster);

}  // namespace mainstay::api
