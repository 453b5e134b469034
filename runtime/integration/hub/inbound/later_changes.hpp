// Detects that the replay of a dead letter would undo a change that arrived after the message
// failed. The functions only read the view.
#pragma once

#include "runtime/integration/hub/inbound/rereading.hpp"

namespace mainstay::integration {

// Returns whether the update would overwrite a later change that the operator has not confirmed.
// `update.incoming.letter` must be set.
bool overwrites_later_change(const record::StateReader& view, const RereadUpdate& update);

// Takes the key of an inbox row. If the message was read during the last resync after a restore or
// take-over, returns whether it dates from the lost period. Otherwise returns nothing.
std::optional<bool> was_recovered(const record::StateReader& view, const std::string& key);

}  // namespace mainstay::integration
