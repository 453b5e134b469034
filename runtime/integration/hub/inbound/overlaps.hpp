// A Sparkplug counter has one total for each session. The two regions of a take-over can put the
// same pieces into different sessions, and both totals count when the lost region has returned.
// Pure.
//
//   hub-states/%overlaps/<adapter>   exists from a take-over until the sessions are compared
#pragma once

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// The next actions, if any: that row, or its removal after a dead letter for each doubtful total.
ActionGroups watch_overlaps(const record::StateReader& view, const AdapterDefinition& definition,
                            WallTime now);

}  // namespace mainstay::integration
