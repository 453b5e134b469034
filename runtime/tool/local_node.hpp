// Finds the API of a node on this host from the node's configuration.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"

namespace mainstay::tool {

struct LocalApi {
  std::string endpoints;  // A comma-separated list of URLs, or "" if no node was found.
  std::string ca;         // The CA file, or "" without TLS.
};

// Uses the first valid configuration in `files`. If that node is down, the result also has the
// addresses of its peers. If `files` is empty, uses the node that the environment configures, or
// else the packaged node's /etc/mainstay/mainstayd.toml.
LocalApi find_local_api(const std::vector<std::string>& files, const config::Settings& environment);

}  // namespace mainstay::tool
