// Fills a differential backup with the rows that a ChangeTracker has noted, without reading the
// others.
#pragma once

#include "runtime/backup/format/set.hpp"
#include "runtime/store/change_tracker.hpp"
#include "runtime/store/live_rows.hpp"

namespace mainstay::backup {

// `full` is the manifest of the full backup that `set` is based on. The changes must lead from its
// state hash and row counts to those of `rows`. If they do not, or were not all tracked, nothing is
// added and the result is false. Errors: those of LiveRows::get() and SetWriter::add().
Result<bool> add_tracked_changes(SetWriter& set, const Manifest& full,
                                 store::ChangeTracker& tracker, store::LiveRows& rows);

}  // namespace mainstay::backup
