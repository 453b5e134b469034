// The reference model's rules for declarations, which differ between cluster versions. Like the
// rest of the model (model.hpp), they share no code with runtime/record.
#pragma once

#include <optional>

#include "runtime/base/json.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::harness {

// Applies a JSON merge patch.
json::Value patched(json::Value target, const json::Value& patch);

// Returns a collection's declaration with its defaults after a client has declared `given`, or
// nullopt if the cluster version rejects it. `stored` is the previous result, if there is one.
std::optional<json::Value> declaration_after(record::ClusterVersion version,
                                             const std::optional<json::Value>& stored,
                                             const json::Value& given);

}  // namespace mainstay::harness
