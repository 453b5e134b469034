// Predicts what a drain, a leadership transfer or a membership change would do. The API's dry run
// and the tool's --plan both use it. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::doctor {

// One predicted consequence of the action.
struct ActionEffect {
  std::string code;  // A stable identifier, such as "leadership-moves".
  bool is_warning = false;
  Params params;
  std::string text;
};

struct ActionPlan {
  wire::AdminRequest request;
  std::string description;       // For example "drain node 2 until drain --end".
  std::optional<Error> refusal;  // The error with which the action would fail.
  NodeId leader;
  std::uint64_t voters_before = 0;
  std::uint64_t voters_after = 0;  // A new member counts as the voter that it will become.
  std::vector<ActionEffect> effects;
};

// Uses only `evidence.nodes`.
// REQUIRES: the request is not set_version.
ActionPlan plan_action(const Evidence& evidence, const wire::AdminRequest& request);

json::Value to_json(const ActionPlan& plan);

}  // namespace mainstay::doctor
