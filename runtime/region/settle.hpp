// Shows conflicts between regions, and plans how an operator settles them. Pure.
#pragma once

#include <optional>

#include "runtime/record/regions/conflicts.hpp"
#include "runtime/region/actions.hpp"

namespace mainstay::region {

// A conflict as GET /v1/conflicts lists it.
json::Value conflict_value(const record::Conflict& conflict, const record::Pairing& pairing);
// The same with the losing value and the record as it is now, as JSON text.
std::string conflict_with_values(const record::StateReader& view, const record::Conflict& conflict);

// Writes the losing version again. With `expected`, the record must have this version, or be absent
// if it is 0.
Plan plan_take(const record::StateReader& view, const record::Conflict& conflict,
               std::optional<record::Version> expected = {});
// Keeps the record as it is.
Plan plan_drop(const record::StateReader& view, const record::Conflict& conflict);

}  // namespace mainstay::region
