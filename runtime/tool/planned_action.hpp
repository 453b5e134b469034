// Implements --dry-run for the actions whose effects a node can predict. The node returns a plan,
// which is a JSON object with a description in `plan` and a list of `effects`.
#pragma once

#include <string>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Sends a POST request that is safe to retry. `body` is JSON, or "".
Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body);

// Prints the warnings among the `effects` of a node's plan or response as notices.
void print_plan_warnings(const Run& run, const json::Value& plan);

// Prints a plan that a node has returned, with its warnings as notices.
int print_planned_action(const Run& run, const json::Value& plan);

// Sends the POST request as a dry run and prints the node's plan. Fails with the node's error.
Result<int> print_action_preview(Run& run, const std::string& target, const std::string& body);

// Sends the action and prints the `result` of its response, with any warnings as notices. With
// --dry-run, prints the node's plan instead, and fails if the plan has a `refusal`.
Result<int> run_planned_action(Run& run, Write action);

}  // namespace mainstay::tool
