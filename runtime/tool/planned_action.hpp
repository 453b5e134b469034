// Implements --dry-run for the actions whose effects a node can predict. The node returns a plan,
// which is a JSON object with a description in `plan` and a list of `effects`.
#pragma once

#include <string>
#include <string_view>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns true if the error means that the node does not support this query parameter, as in
// release 0.5.
bool rejects_parameter(const Error& error, std::string_view name);

// Handles an error that a dry run has received. Fails with that error if the node has rejected the
// action itself. A server error or an authorization error only prints a notice. In release 0.5, a
// dry run needed neither a running node nor a role, and such dry runs must keep succeeding.
Result<void> fail_if_rejected(const Run& run, const Error& error);

// Sends a POST request that is safe to retry. `body` is JSON, or "".
Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body);

// Prints a plan that a node has returned, with its warnings as notices.
int print_planned_action(const Run& run, const json::Value& plan);

// Sends the POST request as a dry run and prints the node's plan. Prints `fallback` if no node
// returns a plan.
Result<int> print_action_preview(Run& run, const std::string& target, const std::string& body,
                                 const std::string& fallback);

// Sends the action and prints the `result` of its response, with any warnings as notices. With
// --dry-run, prints the node's plan instead, and fails if the plan has a `refusal`.
Result<int> run_planned_action(Run& run, Write action);

}  // namespace mainstay::tool
