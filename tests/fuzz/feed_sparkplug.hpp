// Feeds fuzzed bytes to the code that receives Sparkplug messages from edge nodes. An input is a
// sequence of messages. Each has one byte that selects the topic, one byte for the length, and the
// payload. If an invariant is violated, the process aborts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::fuzz {

// Returns the number of messages that were produced for the hub. The function checks these
// invariants:
//
// - A decoded payload is unchanged after it is encoded and decoded again.
// - An edge node's data is trusted only after its birth message.
// - Every message for the hub has an ID and a JSON body.
int feed_sparkplug(std::string_view bytes);

std::vector<std::string> sparkplug_samples();

}  // namespace mainstay::fuzz
