// Finds the warehouse that contains a location, by following the field `parent` in the collection
// `locations`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the nearest ancestor of `location` that has the type "warehouse". Returns "" if there is
// none, or if the location is itself a warehouse. It reads only keys that consist of one of
// `prefixes` and a location code.
std::string warehouse_above(const record::StateReader& view, const std::string& location,
                            const std::vector<std::string>& prefixes);

// Maps every location that is inside a warehouse to that warehouse, regardless of key prefixes. It
// reads the whole collection.
std::map<std::string, std::string> warehouses_by_location(const record::StateReader& view);

}  // namespace mainstay::integration
