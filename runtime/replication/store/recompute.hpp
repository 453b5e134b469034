// Recomputes a node's records from the log. A release uses this when it does not trust the results
// that another release applied.
#pragma once

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

// Ensures that the records include no log entry after `newest`, the last entry that was applied
// correctly. If they include one, they are reset to the node's last snapshot, or to an empty store
// if there is no snapshot. The node later replays the remaining entries from the log. The directory
// must not be open. After a crash, call the function again.
//
// Returns true if the records were reset or needed no reset. Returns false if the snapshot also
// includes a later entry, or if the log does not reach back to the snapshot. Fails with
// `wrong_version` if this release cannot read the records or the snapshot. In the last two cases
// the records stay unchanged.
Result<bool> recompute_records(const StoreOptions& options, consensus::Index newest);

}  // namespace mainstay::store
