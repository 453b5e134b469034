// Saves the writes that a region never replicated to its peer, and would lose when it joins that
// peer again.
#pragma once

#include "runtime/tool/deploy/deploy_rebuild.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

// Exports the unreplicated writes to the site's deployment directory. They are read from the region
// if it is running, and otherwise from its backups. Token revocations among them are repeated in
// the peer, whose status is `pair`. Fails with `precondition_failed` if the writes cannot be read
// and --accept-loss was not given.
Result<void> save_unsent_writes(const SiteRebuild& rebuild, const SiteClient& peer,
                                const RegionStatus& pair);

}  // namespace mainstay::tool
