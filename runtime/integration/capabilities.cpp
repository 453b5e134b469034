#include "runtime/integration/capabilities.hpp"

#include <algorithm>

namespace mainstay::integration {

bool Capabilities::tracks_items(const std::string& type) const {
  const Reading reading = message(type).reading;
  return reading == Reading::lists || reading == Reading::marks;
}

bool Capabilities::only_polls() const {
  const auto marks = [](const auto& entry) { return entry.second.reading == Reading::marks; };
  return polls && other_messages.reading != Reading::marks && std::ranges::none_of(messages, marks);
}

}  // namespace mainstay::integration
