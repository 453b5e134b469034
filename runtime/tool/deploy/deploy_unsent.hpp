// Saves the writes that a region loses when it joins its peer again.
#pragma once

#include "runtime/tool/deploy/deploy_rebuild.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

// Exports them to the site's directory, from the region if it runs, and otherwise from its backups.
// Repeats their token revocations in the peer, whose status is `pair`. Errors: precondition_failed
// if they cannot be read, and --accept-loss was not given.
Result<void> save_unsent_writes(const SiteRebuild& rebuild, const SiteClient& peer,
                                const RegionStatus& pair);

}  // namespace mainstay::tool
