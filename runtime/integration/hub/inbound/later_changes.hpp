// Keeps the replay of a dead letter from undoing what has arrived since the letter. Pure.
#pragma once

#include "runtime/integration/hub/inbound/rereading.hpp"

namespace mainstay::integration {

// Changes that an operator has confirmed do not count. REQUIRES: the message is a dead letter.
bool overwrites_later_change(const record::StateReader& view, const RereadUpdate& update);

}  // namespace mainstay::integration
