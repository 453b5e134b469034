// What the routes of regions and conflicts share. Internal to runtime/api.
#pragma once

#include <functional>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/record/regions/page.hpp"
#include "runtime/region/actions.hpp"

namespace mainstay::api {

// This cluster's id, versions and time. If the cluster time is unknown, the node's clock is used.
record::RegionFacts region_facts_of(const Call& call);

// An action that is planned first, and then carried out unless the request is a dry run.
struct PlannedAction {
  std::string name;     // "hand-over"; also in the audit trail
  std::string target;   // in the audit trail
  std::string command;  // the equivalent command of the tool
  // An error fails the request even in a dry run, unlike Plan::refusal.
  std::function<Result<region::Plan>(const record::StateReader& view,
                                     const record::RegionFacts& here)>
      plan;
};
// Makes the action of a request. `wrong_at` is for the place of an error in the body.
using ActionReader = Result<PlannedAction> (*)(const Call& call, std::string& wrong_at);
void run_planned_action(const CallPtr& call, ActionReader read_action);

// The body of a request in which all fields are optional.
Result<json::Value> optional_body_of(const http::Request& request);

}  // namespace mainstay::api
