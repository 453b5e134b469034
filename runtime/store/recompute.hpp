// Records computed anew from the log: for a release that does not trust what another one applied.
#pragma once

#include "runtime/store/node_store.hpp"

namespace mainstay::store {

// Puts the records back to the node's last snapshot, or to none at all; the log replays the rest.
// Nobody may have the directory open; after a crash it is to be called again. `newest`: the last
// entry that was applied rightly. False: the snapshot is of a later one, or the log does not reach
// back to it, and the records stay as they are.
// Errors: wrong_version: this release cannot read the records or the snapshot; they stay, too.
Result<bool> recompute_records(const StoreOptions& options, consensus::Index newest);

}  // namespace mainstay::store
