// Makes personal data erasable, using two collections:
//
//   hub-people/TOKEN     {"name"} of the person who has signed in with this token
//   hub-erasures/HASH    {"collection", "key"} of a record whose history is to be erased
//
// Ledger entries keep their author forever. For a person in hub-people, the stored author therefore
// has only the token's ID and not the name. When a commit to hub-erasures expires, the named record
// loses all versions that were replaced before that commit, regardless of its collection's history
// period.
#pragma once

#include <optional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::record {

inline constexpr std::uint32_t erasure_version = 5;
inline constexpr const char* people_collection = "hub-people";
inline constexpr const char* erasures_collection = "hub-erasures";

// Returns the author to store. The name is removed if `person`, the token's row in hub-people,
// exists.
Bytes without_name(const Bytes& author, const std::optional<Record>& person);
// Returns the key of the hub-people row that holds the author's name, or an empty string if the
// name is stored in the author itself.
std::string person_key(const Bytes& author);
// Restores the name in the version's author, unless the name has been erased.
Record with_name(const StateReader& view, Record version);

}  // namespace mainstay::record
