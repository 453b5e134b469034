// The files that a configuration names, as a start would read them.
#pragma once

#include <string>
#include <vector>

#include "runtime/config/config.hpp"

namespace mainstay::daemon {

// What is wrong with the certificates and keys, and with the definitions of adapters and services:
// a line each. It starts each actor's program once.
std::vector<std::string> check_files(const config::Config& config);

// The same as the node's user sees it, if root runs the check. Also checks that the node can read
// the configuration file `file` ("" if there is none) and write to its data directory.
std::vector<std::string> check_as_node(const config::Config& config, const std::string& file);

}  // namespace mainstay::daemon
