// Identifies the recovery period after a restore or a region take-over, in which the adapters read
// lost messages again.
//
// Such a message, for example a payment, may originally have arrived before an actor's timer that
// has since become overdue. If an actor kind has follow rules, its restored timers therefore wait
// until the adapters' resyncs have ended, and the changes from this period run first. This code
// does no I/O.
#pragma once

#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::actor {

// The recovery period covers the revisions after `first` and up to `last`. It has no end while a
// resync is running.
struct Recovery {
  record::Revision first = 0, last = 0;
  std::string awaited = {};  // An adapter whose resync has not ended, or "".

  bool includes(record::Revision revision) const {
    return first < revision && (revision <= last || !awaited.empty());
  }
};
Recovery read_recovery(const record::StateReader& view);

// Returns whether one of the actor's timers fired or changed while `version` was being replicated
// from the other region. `collection` is the collection that stores the kind's messages and timers.
bool is_passed_by_timer(const record::StateReader& view, const std::string& collection,
                        const std::string& key, const record::Record& version);

}  // namespace mainstay::actor
