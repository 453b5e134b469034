// Formats the supervision tree of every node for `mainstay status --tree`.
#pragma once

#include <string>

#include "runtime/base/json.hpp"

namespace mainstay::tool {

// `listed` is the response to GET /v1/nodes.
std::string supervision_text(const json::Value& listed);
// Returns an array with the ID and the actors of each node. The actors are null for a node without
// a current report.
json::Value supervision_json(const json::Value& listed);

}  // namespace mainstay::tool
