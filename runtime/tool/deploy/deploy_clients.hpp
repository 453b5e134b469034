// The files with which the tool and a load balancer find a deployed cluster.
#pragma once

#include "runtime/tool/deploy/deployed_site.hpp"

namespace mainstay::tool {

// Adds or updates the context with the cluster's name. A context of that name for another directory
// stays as it is. A failure is only a notice, because the cluster does not need the context.
// Returns the tool's options that reach this cluster.
std::string save_context(const Run& run, const std::filesystem::path& folder);

// Writes haproxy-regions.cfg and regions-ca.pem into the directories of both regions.
Result<void> write_balancer_files(const DeployedSite& site);

}  // namespace mainstay::tool
