// How long the calls of a lost region can still take effect. With an arbiter and a short lease, a
// region begins a call only shortly after a renewal of its lease. Most of such a call's time has
// then passed when the peer takes over. Pure. See docs/decisions/0021-hub-in-two-regions.md.
//
//   hub-states/%calls/<adapter>/<region>   how long a call of that region lasts at most
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// The action that tells the peer how long a call `lasts`, if it needs to know and does not yet.
std::vector<record::Action> announce_calls(const record::StateReader& view,
                                           const std::string& adapter, Millis lasts);

// What the peer has announced, or 0.
Millis calls_of_peer(const record::StateReader& view, const std::string& adapter);

// For how long after the newest commit of `view` a call may begin. Empty if there is no such limit.
std::optional<Millis> call_window_left(const record::StateReader& view, WallTime now);

// For how long after this region's take-over a call of the peer can take effect. Empty unless the
// take-over was automatic, and the peer kept the window with calls that last as long as ours.
std::optional<Millis> short_wait_for_peer(const record::StateReader& view,
                                          const AdapterDefinition& definition, Millis lasts);

}  // namespace mainstay::integration
