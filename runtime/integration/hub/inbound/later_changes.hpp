// Keeps the replay of a dead letter from undoing what has arrived since the letter. Pure.
#pragma once

#include "runtime/integration/hub/inbound/rereading.hpp"

namespace mainstay::integration {

// Changes that an operator has confirmed do not count. REQUIRES: the message is a dead letter.
bool overwrites_later_change(const record::StateReader& view, const RereadUpdate& update);

// For the inbox row of a message that was read during the last recovery: whether it is from the
// lost time.
std::optional<bool> was_recovered(const record::StateReader& view, const std::string& key);

}  // namespace mainstay::integration
