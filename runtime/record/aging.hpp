// Removes expired rows: commits, idempotency keys, old record versions and tombstones. This header
// is private to the state machine's apply step.
#pragma once

#include "runtime/base/limits.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Removes expired rows, oldest first, from the timeline (the table of recent commits) and from the
// expiry queue. Each of the two loses at most one step of rows, or twice as many rows as this log
// entry added if that is more. retention.hpp and expiry_pace.hpp define the step size for each
// cluster version. The limit keeps each entry short, and it grows with the write load so that no
// backlog builds up. An overdue row remains valid until it is removed.
void expire(ApplyContext& context);

// Returns how many rows a superseded version counts as in the limit of expire().
inline std::size_t rows_of(const Record& version) {
  return 1 + version.value.size() / limits::expire_row_bytes;
}

// Adds the command's row to the deduplication table. If the command made no commit, the row is also
// put in the expiry queue. Otherwise it expires with its commit.
void remember_operation(ApplyContext& context, const Command& command, const Outcome& outcome);

}  // namespace mainstay::record
