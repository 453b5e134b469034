// Traces a record change back through the turns (handler runs) of durable actors that caused it, in
// order to detect feedback loops. A follow rule calls an actor whenever a record of a collection
// changes. If that actor then writes to the same collection, the rule calls it again. This code
// does no I/O.
#pragma once

#include <string>

#include "runtime/cluster/changes.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::actor {

// Returns the revision of the change to the record `followed` (COLLECTION/KEY) that caused the
// commit `revision`, or 0 if there is none. The chain of causes may lead through messages, replies
// and followed records of any actor kind. It ends at a timer, because timers repeat work on
// purpose.
record::Revision echoed_change(const record::StateReader& view, const std::string& followed,
                               record::Revision revision);
// Returns whether an earlier change to the same collection has caused `change`, which is part of
// `commit`.
bool is_looped(const record::StateReader& view, const cluster::Change& change,
               const record::Commit& commit);

}  // namespace mainstay::actor
