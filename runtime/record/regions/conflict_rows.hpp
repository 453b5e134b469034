// Builds the stored rows of a conflict between regions. This header is private to this directory.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::record {

// Returns the text to store as a conflict's detail. From cluster version 4 on, it is `facts` as
// JSON, so the state hash does not depend on any wording. Release 0.6.0 shows that JSON
// unformatted.
std::string stored_detail(ConflictReason reason, json::Object facts, ClusterVersion version);

// Returns the writes that store a conflict under a generated ID. `value` is the losing value, and
// is empty for a deletion.
std::vector<Action> conflict_actions(const Conflict& conflict, const Bytes& value);

}  // namespace mainstay::record
