// Helpers that the routes for regions and for conflicts share. Internal to runtime/api.
#pragma once

#include <functional>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/operations/region/actions.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::api {

// Returns this cluster's ID, versions and time. If the cluster time is unknown, the node's clock is
// used.
record::RegionFacts region_facts_of(const Call& call);

// An action that is planned first, and then carried out unless the request is a dry run.
struct PlannedAction {
  std::string name;     // The action's name in responses and the audit log.
  std::string target;   // The action's object in the audit log.
  std::string command;  // The equivalent `mainstay` command line.
  // Computes the plan. An error fails the request even in a dry run, whereas a dry run reports
  // Plan::refusal as a normal result.
  std::function<Result<region::Plan>(const record::StateReader& view,
                                     const record::RegionFacts& here)>
      plan;
};
// A function that parses a request into an action. On an error in the body, it stores the JSON
// pointer in `wrong_at`.
using ActionReader = Result<PlannedAction> (*)(const Call& call, std::string& wrong_at);
void run_planned_action(const CallPtr& call, ActionReader read_action);

// Parses the body of a request whose fields are all optional. A missing body counts as an empty
// object.
Result<json::Value> optional_body_of(const http::Request& request);

}  // namespace mainstay::api
