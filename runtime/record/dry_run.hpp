// Tries a command against a view with the state machine's own rules, and writes nothing. Pure.
#pragma once

#include "runtime/record/state.hpp"

namespace mainstay::record {

// The outcome that the command would have if it ran next. Its revision is 0. The operation ID is
// ignored, so a repeated command is judged like a new one.
Outcome dry_run(const StateReader& view, Command command);
// The same for several commits that run one after another, and name each record only once. The
// outcome is the first rejection, or has the results of all actions.
Outcome dry_run_in_turn(const StateReader& view, const std::vector<std::vector<Action>>& commits);

}  // namespace mainstay::record
