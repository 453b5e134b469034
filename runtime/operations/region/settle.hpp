// Formats conflicts between regions for the API, and plans an operator's resolution of them. A
// conflict arises if both regions change a record concurrently. One version wins, and the conflict
// keeps the losing version. Does no I/O.
#pragma once

#include <optional>

#include "runtime/operations/region/actions.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::region {

// Returns a conflict as GET /v1/conflicts lists it.
json::Value conflict_value(const record::Conflict& conflict, const record::Pairing& pairing);
// Returns the JSON text of a conflict, including the losing value and the current record.
std::string conflict_with_values(const record::StateReader& view, const record::Conflict& conflict);

// Plans writing the losing version again. If `expected` is given, the record must have this
// version, or must be absent if it is 0.
Plan plan_take(const record::StateReader& view, const record::Conflict& conflict,
               std::optional<record::Version> expected = {});
// Plans deleting the conflict and keeping the record unchanged.
Plan plan_drop(const record::StateReader& view, const record::Conflict& conflict);

}  // namespace mainstay::region
