// Writes the files with which the tool and a load balancer find a deployed cluster. A "context" is
// a named set of the tool's connection settings (endpoints, CA and token) in the user's context
// file. `folder` is the cluster's deployment directory.
#pragma once

#include "runtime/tool/deploy/deployed_site.hpp"

namespace mainstay::tool {

// Adds or updates the tool's context that is named after the cluster. A context of that name that
// belongs to another directory stays unchanged. A failure only prints a notice, because the cluster
// does not need the context. Returns the command-line options that connect the tool to this
// cluster.
std::string save_context(const Run& run, const std::filesystem::path& folder);

// Writes haproxy-regions.cfg and regions-ca.pem into the directories of both regions.
Result<void> write_balancer_files(const DeployedSite& site);

}  // namespace mainstay::tool
