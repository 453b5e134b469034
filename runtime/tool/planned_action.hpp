// --dry-run of the actions that a node can plan.
#pragma once

#include <string>
#include <string_view>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Whether the node does not know this query parameter for the request, as in release 0.5.
bool rejects_parameter(const Error& error, std::string_view name);

// A dry run fails as its action would. If the error only shows that the cluster could not be asked,
// it is a notice, because in release 0.5 a dry run needed no node and no role.
Result<void> fail_if_rejected(const Run& run, const Error& error);

// A POST that is safe to repeat. `body` is JSON, or "".
Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body);

// Prints a plan that a node has returned, with its warnings as notices.
int print_planned_action(const Run& run, const json::Value& plan);

// Asks a node what the POST would do, and prints that. Prints `fallback` if no node returns a plan.
Result<int> tell_planned_action(Run& run, const std::string& target, const std::string& body,
                                const std::string& fallback);

// Sends an action whose dry run returns a plan with `allowed`, and whose response has `result` and
// `effects`. With --dry-run, prints the plan, and fails if the action would be rejected.
Result<int> run_planned_action(Run& run, Write action);

}  // namespace mainstay::tool
