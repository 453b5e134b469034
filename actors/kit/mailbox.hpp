// For actors that gather what their mailbox holds and then do it all at once. They send themselves
// a message, which goes to the end of the mailbox; where that is empty, they need not.
#pragma once

#include <caf/scheduled_actor.hpp>

namespace mainstay::kit {

// From within a handler of `self`: whether its message is the last one for now.
inline bool nothing_else_waits(caf::scheduled_actor& self) {
  return self.mailbox().empty();
}

}  // namespace mainstay::kit
