// Evaluates a command against a read view with the state machine's own rules, without writing
// anything.
#pragma once

#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

// Returns the outcome that the command would have if it ran next. The outcome's revision is 0. The
// idempotency key is ignored, so a retry is evaluated like a first attempt.
//
// `version` is the cluster version in force. It determines the results, such as the records' next
// versions, but not whether a write of records is rejected. A caller that asks only for that may
// omit it.
Outcome dry_run(const StateReader& view, Command command,
                ClusterVersion version = newest_version());
// Works like dry_run() for several commits that run in sequence. Each record may appear only once
// in all of them. Returns the first rejection, or else the results of all actions. It does not
// check which region may write, because a standby region previews the commits of the primary.
Outcome dry_run_in_turn(const StateReader& view, const std::vector<std::vector<Action>>& commits,
                        ClusterVersion version = newest_version());

}  // namespace mainstay::record
