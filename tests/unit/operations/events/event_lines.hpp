// Formats events as short lines of text that tests can compare.
#pragma once

#include <string>
#include <vector>

#include "runtime/operations/events/event_log.hpp"

namespace mainstay::events {

using Lines = std::vector<std::string>;

// Returns one line for each event, such as "leader_changed node=2 previous=1 term=4".
inline Lines lines_of(const Events& events) {
  Lines lines;
  for (const Event& event : events) {
    std::string& line = lines.emplace_back(event.code);
    for (const auto& [name, value] : event.parameters) line += " " + name + "=" + value.text();
  }
  return lines;
}

}  // namespace mainstay::events
