// Implements `mainstay deploy --arbiter`. The arbiter is a single-node cluster at a third site,
// which makes take-overs between two regions automatic. It has its own deployment directory.
#pragma once

#include "runtime/tool/deploy/deployment.hpp"

namespace mainstay::tool {

// Installs the node, and creates the collection and the token that the regions use.
Result<void> install_arbiter(const Run& run, const DeployedSite& arbiter,
                             const DeploySettings& settings);

// Adds the arbiter's address, CA and token to the region service in the deployment directory
// `folder`. `arbiter` is the arbiter's deployment directory.
Result<void> name_arbiter(const std::filesystem::path& arbiter,
                          const std::filesystem::path& folder);

}  // namespace mainstay::tool
