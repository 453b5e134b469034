// Saves the "unsent" writes of a region that is about to be rebuilt with `deploy --join`. These are
// the writes that it never replicated to the other region (its peer), and that the rebuild would
// otherwise discard.
#pragma once

#include "runtime/tool/deploy/deploy_rebuild.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

// Exports the unsent writes to a file in the site's deployment directory. They are read from the
// region if it is running, and otherwise from its backups. If they include token revocations, those
// tokens are also revoked in `peer`. Fails with `precondition_failed` if the writes cannot be read
// and --accept-loss was not given.
//
// `pair` is the status that `peer` reports. So `pair.peer` and `pair.peer_cluster` identify the
// region that is rebuilt, and `pair.merged` is its last revision that `peer` has merged.
Result<void> save_unsent_writes(const SiteRebuild& rebuild, const SiteClient& peer,
                                const RegionStatus& pair);

}  // namespace mainstay::tool
