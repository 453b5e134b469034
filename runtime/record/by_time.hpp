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

// Returns the version that the record had at the time `millis`, which may be a tombstone. Returns
// nullopt if the record did not exist then. Errors: compacted if that version has expired.
Result<std::optional<Record>> record_at_time(const StateReader& view, std::string_view collection,
                                             std::string_view key, std::uint64_t millis);

}  // namespace mainstay::record
