// A helper for actors that batch work. Such an actor sends itself a message and processes the batch
// when that message arrives, after all earlier messages. If the mailbox is empty, the actor can
// skip that message and process the batch at once.
#pragma once

#include <caf/scheduled_actor.hpp>

namespace mainstay::kit {

// Returns whether the mailbox holds no further message. Call it only from a handler of `self`.
inline bool nothing_else_waits(caf::scheduled_actor& self) {
  return self.mailbox().empty();
}

}  // namespace mainstay::kit
