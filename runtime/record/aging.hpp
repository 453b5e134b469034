// Removes expired rows: commits, idempotency keys, old record versions and tombstones. Most rows
// expire with a commit, when it becomes older than the retention window and leaves the timeline
// (the table of recent commits). All other rows wait in the expiry queue, which is sorted by due
// time. This header is private to the state machine's apply step.
#pragma once

#include "runtime/base/limits.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Removes expired rows, oldest first, from the timeline and from the expiry queue.
//
// The work is limited, so that applying one log entry stays short. For each of the two tables, the
// limit is a fixed number of rows, or twice the number of rows that this log entry added if that is
// more. Expiry thus keeps up with any write load. retention.hpp and expiry_pace.hpp define the
// fixed number for each cluster version. An overdue row remains valid until it is removed.
void expire(ApplyContext& context);

// Returns how many rows a superseded version counts as in the work limit of expire(). A large value
// counts as several rows.
inline std::size_t rows_of(const Record& version) {
  return 1 + version.value.size() / limits::expire_row_bytes;
}

// Stores the command's outcome in the deduplication table, under its idempotency key (`operation`).
// If the command made no commit, the row is also put in the expiry queue. Otherwise it expires with
// its commit.
void remember_operation(ApplyContext& context, const Command& command, const Outcome& outcome);

}  // namespace mainstay::record
