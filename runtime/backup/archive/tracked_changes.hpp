// Fills a differential backup with the rows that a ChangeTracker has recorded as changed, without
// reading the other rows.
#pragma once

#include "runtime/backup/format/set.hpp"
#include "runtime/store/change_tracker.hpp"
#include "runtime/store/live_rows.hpp"

namespace mainstay::backup {

// `full` is the manifest of the full backup that the differential backup `set` is based on.
// Applying the changes to its state hash and row counts must give those of `rows`. If it does not,
// or if some changes were not tracked, the function adds nothing and returns false. Errors: those
// of LiveRows::get() and SetWriter::add().
Result<bool> add_tracked_changes(SetWriter& set, const Manifest& full,
                                 store::ChangeTracker& tracker, store::LiveRows& rows);

}  // namespace mainstay::backup
