// Helpers for the routes that report on all nodes, based on this node's information about them.
// Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/survey.hpp"

namespace mainstay::api {

// Returns the state of all nodes as this node sees it, based on their latest status reports.
doctor::Survey survey_nodes(const Context& context);

// Responds with a dry run of the command, and changes nothing. REQUIRES: the command is not
// set_version.
void answer_with_plan(const Call& call, const AdminCommand& command);

// Returns the value of a query parameter that must be "true" or "false". The default is false.
// Errors: invalid_argument.
Result<bool> switch_parameter(const http::Request& request, std::string_view name);

// Returns the JSON field "rtt_ms" for a round-trip time. Its value is null if `rtt_us` is 0.
doctor::Param rtt_param(std::uint64_t rtt_us);

void add_node_routes(Routes& routes);
void add_zone_routes(Routes& routes);
void add_doctor_routes(Routes& routes);

}  // namespace mainstay::api
