// A Sparkplug counter has one total for each session. The two regions of a take-over can put the
// same pieces into different sessions, and both totals count when the lost region has returned.
//
//   hub-states/%overlaps/<adapter>   exists from a take-over until the sessions are compared
//   hub-states/%overlaps/silent/<adapter>/<type>/<machine>
//                                    the last lost reading of a machine that has sent none since
//   hub-states/%overlaps/heard/<adapter>/<type>/<machine>
//                                    the session in which that machine has now sent one
#pragma once

#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// The next actions, if any: these rows, or their removal after a dead letter for each doubtful
// total.
ActionGroups watch_overlaps(const record::StateReader& view, const AdapterDefinition& definition,
                            WallTime now);

// Call it before the messages are stored. If the tenure has ended, it writes nothing.
Result<void> note_first_readings(cluster::Port& port, const Tenure& tenure,
                                 const AdapterDefinition& definition,
                                 const std::vector<RawMessage>& messages);

}  // namespace mainstay::integration
