// What the fence of an idempotency key stops, from cluster version 5 on. Pure.
//
// A fence is a row of the deduplication table, so a write without a fence pays nothing for these
// rules. That table is not replicated between regions, and a row has no room for a list of
// collections. A limited fence, and each fence in a pair, therefore also commits one mark for each
// pattern of its scope. A mark is a tombstone in _conflicts, which expires by itself, and which
// every release that knows regions merges and ignores.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

class Draft;
struct ApplyContext;

inline constexpr ClusterVersion fence_marks_version = 5;

// Names of collections, and methods of actors as KIND/METHOD. A final '*' stands for any ending.
using FenceScope = std::vector<std::string>;
bool fits_any(const std::vector<std::string>& patterns, std::string_view name);

// With an empty scope, or below cluster version 5, the fence stops every write.
Command fence_command(std::string operation, const FenceScope& scope = {});
// Whether a condition of a fence command carries one pattern of its scope.
bool is_fence_pattern(const RecordCheck& check);
bool is_fence_mark(std::string_view collection, std::string_view key);

// A write outside the scope of such a fence runs, and its outcome replaces the row.
bool is_limited_fence(const Operation& row);
// The row that answers any request with this key, which a limited fence does not.
std::optional<Operation> find_outcome(const StateReader& view, std::string_view operation);
// What all fences of the key cover together.
FenceScope fenced_scope(const StateReader& view, std::string_view operation);

bool covers_collections(const FenceScope& scope, const std::vector<std::string_view>& written);
// Whether a token with this scope could have sent these actions or changes.
template <class Writes>
bool covers_writes(const FenceScope& scope, const Writes& writes) {
  std::vector<std::string_view> written;
  written.reserve(writes.size());
  for (const auto& write : writes)
    written.push_back(write.collection == system_collection::collections ? write.key
                                                                         : write.collection);
  return covers_collections(scope, written);
}

// A call of an actor takes effect with its row in the kind's mail (docs/formats/actors.md). If this
// write would accept a fenced call, the result is the call's idempotency key.
std::optional<std::string> fenced_call(const StateReader& view, std::string_view collection,
                                       std::string_view key, std::string_view value);

// --- for the apply step ---

Outcome fence_outcome(const Command& fence, ClusterVersion version);
void commit_fence_marks(Draft& draft, const Command& fence);
// Gives the mark of the other region its row here. It ignores all other records.
void merge_fence_mark(ApplyContext& context, std::string_view collection, std::string_view key);

}  // namespace mainstay::record
