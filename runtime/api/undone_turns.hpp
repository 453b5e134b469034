// Checks whether it is safe to restore an earlier state of a durable actor. A restore does not undo
// the other effects of the actor's later turns (handler runs). This code does no I/O.
#pragma once

#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::api {

// Returns the reason why the record should not be restored to revision `target`. Returns "" if the
// record is not an actor's state, or if the later turns had no timers, messages, ledger entries or
// other writes.
std::string objection_to_restore(const record::StateReader& view, const std::string& kind,
                                 const std::string& key, record::Revision target);

}  // namespace mainstay::api
