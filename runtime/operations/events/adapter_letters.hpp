// What the event log needs from the application that runs the adapters and keeps their dead
// letters.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::events {

struct AdapterLetters {
  // The collection that stores them. Only a caller who may read it sees their events.
  const char* collection = nullptr;
  // Returns how many dead letters of the adapter are open.
  std::function<std::size_t(const record::StateReader& view, const std::string& adapter)> count;
};

}  // namespace mainstay::events
