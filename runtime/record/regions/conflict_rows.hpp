// Builds the stored rows of a conflict between regions. A conflict arises, for example, when both
// regions write the same record and one version loses. This header is private to this directory.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::record {

// Returns the text to store as a conflict's detail. `facts` holds the values to report, such as the
// ID of a ledger entry. Cluster version 3 stores a sentence that is built from them. Later versions
// store `facts` as JSON, so that replicas of different releases store the same bytes even if the
// sentence is reworded. Release 0.6.0 shows that JSON unformatted.
std::string stored_detail(ConflictReason reason, json::Object facts, ClusterVersion version);

// Returns the writes that store a conflict under a generated ID. `value` is the losing value, and
// is empty for a deletion.
std::vector<Action> conflict_actions(const Conflict& conflict, const Bytes& value);

}  // namespace mainstay::record
