// Makes personal data erasable, using two collections:
//
//   hub-people/TOKEN     {"name"} of the person who has signed in with this token
//   hub-erasures/HASH    {"collection", "key"} of a record whose history is to be erased
//
// Ledger entries keep their author forever. For a person in hub-people, the stored author therefore
// has only the token's ID and not the name. The name can then be erased in one place.
//
// A row in hub-erasures takes effect when the commit that wrote it expires, after the retention
// window. The named record then loses all versions that were replaced before that commit, even if
// its collection keeps history for longer.
#pragma once

#include <optional>
#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::record {

inline constexpr std::uint32_t erasure_version = 5;
inline constexpr const char* people_collection = "hub-people";
inline constexpr const char* erasures_collection = "hub-erasures";

// Returns the encoded author to store with a write. `person` is the row of the author's token in
// hub-people. If that row exists, the name is replaced with a placeholder.
Bytes without_name(const Bytes& author, const std::optional<Record>& person);
// Returns the key of the hub-people row that holds the author's name, or an empty string if the
// name is stored in the author itself.
std::string person_key(const Bytes& author);
// Restores the name in the version's author, unless the name has been erased.
Record with_name(const StateReader& view, Record version);

}  // namespace mainstay::record
