// status --tree: the supervision tree of every node.
#pragma once

#include <string>

#include "runtime/base/json.hpp"

namespace mainstay::tool {

// `listed` is the response to GET /v1/nodes.
std::string supervision_text(const json::Value& listed);
// An array with the ID and the actors of each node. Without a current report, the actors are null.
json::Value supervision_json(const json::Value& listed);

}  // namespace mainstay::tool
