// The hash by which nodes and regions compare an adapter, a service or a kind of actors. It ignores
// what may rightly differ: secrets, site addresses, comments, spacing and line ends. Nodes of
// different releases compare these hashes, so changing the rules would raise findings. Pure.
#pragma once

#include <map>
#include <string>

#include "runtime/base/json.hpp"

namespace mainstay::daemon {

// `files` has the text of the mappings and guides, by their names in the definition. `library` is
// the result of Libraries::version_of(), or "".
std::string content_hash(json::Value definition,
                         const std::map<std::string, std::string>& files = {},
                         const std::string& library = {});

}  // namespace mainstay::daemon
