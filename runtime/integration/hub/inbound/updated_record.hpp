// Computes the record that results from one update of a mapping. The functions only read the view.
#pragma once

#include <optional>
#include <string>

#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the record as it would be after the update, or null for a deletion. It includes the
// fields that the hub derives, but its origin is not yet set.
json::Value updated_record(const record::StateReader& view, MappedRecord mapped,
                           const std::optional<json::Value>& stored);

// Returns whether two records are equal apart from their origins and their derivable fields.
bool has_same_data(const std::string& collection, const json::Value& one, const json::Value& other);

}  // namespace mainstay::integration
