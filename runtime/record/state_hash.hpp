// Computes the state hash, which replicas compare to detect divergence
// (docs/formats/state-hash.md). It is the sum of all row hashes modulo 2^128, so a write updates it
// in O(1) by subtracting the old row and adding the new row. It hashes logical fields, not stored
// bytes, so nodes with different storage formats still agree. It covers records, old versions,
// deduplication rows, commits and balances, but no data that is derived from them.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

Hash128 hash_of(std::string_view collection, std::string_view key, const Record& record);
Hash128 hash_of_history(std::string_view collection, std::string_view key, const Record& record);
Hash128 hash_of(std::string_view operation, const Operation& value);
Hash128 hash_of(const Commit& commit);
Hash128 hash_of(std::string_view collection, std::string_view position, const Balance& balance);

// The hashes of one version as a current record and as an old version. Both are needed when a write
// moves the version to the history. moved_hashes() computes both while hashing the value only once.
struct MovedHashes {
  Hash128 record;
  Hash128 history;
};
MovedHashes moved_hashes(std::string_view collection, std::string_view key, const Record& record);

// Recomputes the state hash from all rows. The scrub (a background check for corruption) compares
// the result with the incrementally updated hash in Counters::hash.
Hash128 full_hash(const StateReader& state);
// Works like the overload above, but calls `go_on` after each row. Returns nullopt if `go_on`
// returns false.
std::optional<Hash128> full_hash(const StateReader& state, const std::function<bool()>& go_on);

}  // namespace mainstay::record
