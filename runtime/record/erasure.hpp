// The rows that make personal data erasable. Pure.
//
//   hub-people/TOKEN     {"name"} of the person who has signed in with this token
//   hub-erasures/HASH    {"collection", "key"} of a record whose history ends early
//
// Ledger entries keep their author forever, so the author of a listed person has only the token's
// ID. When a write to hub-erasures leaves the timeline, the record loses the versions that had been
// replaced before it, whatever its collection's history period is.
#pragma once

#include <optional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::record {

inline constexpr std::uint32_t erasure_version = 5;
inline constexpr const char* people_collection = "hub-people";
inline constexpr const char* erasures_collection = "hub-erasures";

// The author to store, given the row of its token in hub-people.
Bytes without_name(const Bytes& author, const std::optional<Record>& person);
// The key of the row that has the name of a stored author, or "" if the author has it itself.
std::string person_key(const Bytes& author);
// Puts the name back into the version's author, unless it was erased.
Record with_name(const StateReader& view, Record version);

}  // namespace mainstay::record
