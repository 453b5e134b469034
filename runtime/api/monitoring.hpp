// The routes that show the caller's identity, recent metrics and events, service levels and the
// audit log, and that test the alerts. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"

namespace mainstay::api {

void add_identity_routes(Routes& routes);
void add_sla_routes(Routes& routes);
void add_metric_history_routes(Routes& routes);
void add_event_routes(Routes& routes);
void add_alert_routes(Routes& routes);
void add_audit_list_routes(Routes& routes);

// Returns the query parameter `since`, or the Unix epoch if it is absent. Errors: invalid_argument.
Result<WallTime> since_parameter(const http::Request& request);

// Returns the response body of GET /v1/cluster/time.
json::Value cluster_time_value(const record::StateReader& view, const ClusterView& cluster);

}  // namespace mainstay::api
