// Declares the collections of the canonical records, and validates mapped records against them.
// Canonical records are the hub's standard business documents, such as orders and stock_moves
// (schemas/records/*.json).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/mapping/declared_collections.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Explains why a mapped record violates its canonical schema. It is meant for testing mappings,
// because the state machine checks every real write itself. Returns nullopt if the record is valid,
// if its collection is not canonical, or if it is a merge and thus holds only a part of the record.
std::optional<std::string> canonical_violation(const MappedRecord& record);

}  // namespace mainstay::integration
