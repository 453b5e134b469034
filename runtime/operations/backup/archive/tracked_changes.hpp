// Fills a differential backup with the rows that a ChangeTracker has recorded as changed, without
// reading the other rows.
#pragma once

#include "runtime/operations/backup/format/set.hpp"
#include "runtime/replication/store/change_tracker.hpp"
#include "runtime/replication/store/live_rows.hpp"

namespace mainstay::backup {

// Adds the changed rows to the differential backup `set`, and returns true. `full` is the manifest
// of the full backup that `set` is based on, and `rows` is the current state.
//
// As a check, the changes are first applied to the state hash and the row counts of `full`, which
// must give those of `rows`. If they do not, or if some changes were not tracked, the function adds
// nothing and returns false. Errors: those of LiveRows::get() and SetWriter::add().
Result<bool> add_tracked_changes(SetWriter& set, const Manifest& full,
                                 store::ChangeTracker& tracker, store::LiveRows& rows);

}  // namespace mainstay::backup
