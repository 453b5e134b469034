// Defines how revisions are numbered after a cluster is restored from a backup.
#pragma once

#include "runtime/record/types.hpp"

namespace mainstay::record {

// After a restore, revisions continue at the next multiple of this number. A revision that a client
// saw before the restore is therefore never reused for a different change.
inline constexpr Revision restored_revisions = 1'000'000'000'000;

// Returns the revision from which numbering continued after the last restore, given the cluster's
// current revision `now`. Returns 0 if the cluster was never restored.
constexpr Revision last_restore(Revision now) {
  return now - now % restored_revisions;
}

}  // namespace mainstay::record
