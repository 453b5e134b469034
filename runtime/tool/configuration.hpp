// Reads the configuration of a node on this host.
#pragma once

#include <string>

#include "runtime/base/config/config.hpp"

namespace mainstay::tool {

// Returns true if the environment configures a node, as in a container. That is the case if it sets
// MAINSTAY_CONFIG or MAINSTAY_NODE_ID.
bool configures_node(const config::Settings& environment);

// Returns `file`, or else the file that MAINSTAY_CONFIG names, or else "".
std::string configuration_file(const std::string& file, const config::Settings& environment);

// Reads the configuration as the node would in this environment. If `file` is "", the environment
// must configure a node. Fails with `not_found`, `io_error` or `invalid_argument`.
Result<config::Config> read_configuration(const std::string& file,
                                          const config::Settings& environment);

}  // namespace mainstay::tool
