// Evaluates a command against a read view with the state machine's own rules, without writing
// anything.
#pragma once

#include "runtime/record/state.hpp"

namespace mainstay::record {

// Returns the outcome that the command would have if it ran next. The outcome's revision is 0. The
// idempotency key is ignored, so a retry is evaluated like a first attempt.
Outcome dry_run(const StateReader& view, Command command);
// Works like dry_run() for several commits that run in sequence. Each record may appear only once
// in all of them. Returns the first rejection, or else the results of all actions. It does not
// check which region may write, because a standby region previews the commits of the primary.
Outcome dry_run_in_turn(const StateReader& view, const std::vector<std::vector<Action>>& commits);

}  // namespace mainstay::record
