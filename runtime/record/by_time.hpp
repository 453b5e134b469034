// Finds revisions and versions by the time at which they were written. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "runtime/record/state.hpp"

namespace mainstay::record {

// Returns the newest revision that was committed at or before `millis`, or 0 if the first commit is
// later. Returns nullopt if the retained commits do not reach back that far.
std::optional<Revision> revision_at_time(const StateReader& view, std::uint64_t millis);

// Returns the record as it was at the time `millis`, like record_at() does for a revision. Errors:
// compacted.
Result<std::optional<Record>> record_at_time(const StateReader& view, std::string_view collection,
                                             std::string_view key, std::uint64_t millis);

}  // namespace mainstay::record
