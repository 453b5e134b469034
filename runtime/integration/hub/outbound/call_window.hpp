// After a take-over (automatic failover), the surviving region must wait until no call of the lost
// region can still take effect in an external system. These functions shorten that wait.
//
// The primary region holds a lease, which it renews regularly. If the pair has an arbiter and a
// short lease, a region starts a call only within a few seconds of a renewal. That period is the
// call window. A failed region stops renewing, so most of a call's maximum duration has passed by
// the time that the peer takes over. See docs/design.md.
//
// Each region announces its maximum call duration in the row hub-states/%calls/<adapter>/<region>.
// The functions only read the view and return writes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the write that announces `lasts`, this region's maximum call duration. Returns no writes
// if the peer does not need the value or already has it.
std::vector<record::Action> announce_calls(const record::StateReader& view,
                                           const std::string& adapter, Millis lasts);

// Returns the maximum call duration that the peer has announced, or 0.
Millis calls_of_peer(const record::StateReader& view, const std::string& adapter);

// Returns for how long after the newest commit in `view` a call may still start, or nothing if
// there is no such limit.
std::optional<Millis> call_window_left(const record::StateReader& view, WallTime now);

// Returns for how long after this region's take-over a call of the peer can still take effect.
// Returns nothing unless the take-over was automatic, the peer observed the window, and its maximum
// call duration equals `lasts`.
std::optional<Millis> short_wait_for_peer(const record::StateReader& view,
                                          const AdapterDefinition& definition, Millis lasts);

}  // namespace mainstay::integration
