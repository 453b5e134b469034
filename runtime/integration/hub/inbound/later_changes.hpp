// Detects that the replay of a dead letter would undo a change that arrived after the message
// failed. The functions only read the view.
#pragma once

#include "runtime/integration/hub/inbound/rereading.hpp"

namespace mainstay::integration {

// Returns whether the update would overwrite a later change that the operator has not confirmed. An
// operator confirms by replaying the dead letter again after it has failed for this reason.
// `update.incoming.letter` must be set.
bool overwrites_later_change(const record::StateReader& view, const RereadUpdate& update);

// Takes the key of an inbox row. Returns true if the message was read again after the last restore
// or take-over, because its first import had been lost. Returns false if it is known to be newer
// than that loss. Otherwise returns nothing.
std::optional<bool> was_recovered(const record::StateReader& view, const std::string& key);

}  // namespace mainstay::integration
