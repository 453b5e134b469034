// Implements --dry-run for the actions whose effects a node can predict.
#pragma once

#include <string>
#include <string_view>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns true if the error means that the node does not support this query parameter, as in
// release 0.5.
bool rejects_parameter(const Error& error, std::string_view name);

// Makes a dry run fail as its action would. A server error or an authorization error only prints a
// notice, because a dry run in release 0.5 needed neither a node nor a role.
Result<void> fail_if_rejected(const Run& run, const Error& error);

// Sends a POST request that is safe to retry. `body` is JSON, or "".
Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body);

// Prints a plan that a node has returned, with its warnings as notices.
int print_planned_action(const Run& run, const json::Value& plan);

// Sends the POST request as a dry run and prints the node's plan. Prints `fallback` if no node
// returns a plan.
Result<int> print_action_preview(Run& run, const std::string& target, const std::string& body,
                                 const std::string& fallback);

// Sends an action whose dry run returns a plan with `allowed`, and whose response has `result` and
// `effects`. With --dry-run, prints the plan, and fails if the action would be rejected.
Result<int> run_planned_action(Run& run, Write action);

}  // namespace mainstay::tool
