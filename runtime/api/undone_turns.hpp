// Restoring an actor's state leaves the other effects of its turns in place. Pure.
#pragma once

#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::api {

// Why the record should not go back to its state at revision `target`. It is "" for a record that
// is no actor's state, and if the later turns had no timers, messages or postings.
std::string objection_to_restore(const record::StateReader& view, const std::string& kind,
                                 const std::string& key, record::Revision target);

}  // namespace mainstay::api
