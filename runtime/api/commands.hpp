// Parses the JSON form of conditions and writes, which transactions and batches share. Internal to
// runtime/api.
#pragma once

#include "runtime/api/access.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/writing.hpp"

namespace mainstay::api {

// Parses one condition on a record or a balance, and adds it to the command. Errors:
// invalid_argument, or forbidden if `principal` may not read the collection.
Result<void> add_condition(Write& write, const json::Value& condition, const BodyLocation& location,
                           const Principal& principal);
// Adds each condition in the array `conditions`, which may be null.
Result<void> add_conditions(Write& write, const json::Value* conditions,
                            const BodyLocation& location, const Principal& principal);

// Parses one write and adds it to the command. `members` must have exactly one of the fields "put",
// "patch", "delete" and "post", which is marked as read.
Result<void> add_operation(Write& write, Members& members, const Principal& principal);

}  // namespace mainstay::api
