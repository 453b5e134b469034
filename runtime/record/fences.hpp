// Defines which writes a fence stops, from cluster version 5 on. The terms are:
//
//   fence          A request that cancels a pending write by blocking its idempotency key
//                  (`operation`).
//   pattern        A name such as "orders", or a prefix such as "wms-*".
//   scope          A list of patterns.
//   limited fence  A fence that blocks the key only for writes within its scope. A client gets
//                  one if its API token is restricted to some collections.
//   row            The key's entry (an Operation) in the deduplication table. Every write
//                  consults that table, so a fence is stored there as a rejection.
//   mark           A tombstone in the replicated collection _conflicts, whose key holds the
//                  idempotency key and one pattern.
//
// Marks exist because a row cannot hold a scope, and is not replicated between regions. A limited
// fence, and every fence in a pair of regions, therefore commits one mark for each pattern. A mark
// expires automatically, and every release that supports regions can merge it without side effects.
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

// A list of patterns. Each is a collection name, or a durable actor's method as KIND/METHOD. A
// trailing '*' matches any suffix.
using FenceScope = std::vector<std::string>;
// Returns whether any of the patterns matches `name`.
bool fits_any(const std::vector<std::string>& patterns, std::string_view name);

// Returns the command that fences an idempotency key. With an empty scope, or before cluster
// version 5, the fence stops every write with that key.
Command fence_command(std::string operation, const FenceScope& scope = {});
// A fence command carries its scope as conditions, one for each pattern. Returns whether `check` is
// such a condition.
bool is_fence_pattern(const RecordCheck& check);
// Returns whether the record with this collection and key is a mark.
bool is_fence_mark(std::string_view collection, std::string_view key);

// Returns whether the row is a fence that is limited to some collections or actor methods. A write
// outside that scope still runs, and its outcome replaces the row.
bool is_limited_fence(const Operation& row);
// Returns the deduplication row that determines the response to any request with this key. Returns
// nullopt if there is no row, or if the row is a limited fence, which stops only some requests.
std::optional<Operation> find_outcome(const StateReader& view, std::string_view operation);
// Returns the combined scope of all fences of this idempotency key.
FenceScope fenced_scope(const StateReader& view, std::string_view operation);

// Returns whether the scope matches at least one of the `written` collections, and all of them that
// are not internal to Mainstay.
bool covers_collections(const FenceScope& scope, const std::vector<std::string_view>& written);
// Returns whether the scope covers these actions or changes, so that a fence with this scope stops
// them. A declaration counts as a write to the collection that it declares.
template <class Writes>
bool covers_writes(const FenceScope& scope, const Writes& writes) {
  std::vector<std::string_view> written;
  written.reserve(writes.size());
  for (const auto& write : writes)
    written.push_back(write.collection == system_collection::collections ? write.key
                                                                         : write.collection);
  return covers_collections(scope, written);
}

// A call to a durable actor is accepted by writing a row to the actor's mail collection, which is
// its message queue (docs/formats/actors.md). If writing `value` to this record would accept a call
// that has been fenced, returns the call's idempotency key.
std::optional<std::string> fenced_call(const StateReader& view, std::string_view collection,
                                       std::string_view key, std::string_view value);

// --- Used by the state machine's apply step ---

// Returns the rejection that is stored under the fenced key, and that a later write receives.
Outcome fence_outcome(const Command& fence, ClusterVersion version);
// Commits one mark for each pattern of the fence. An unlimited fence gets the single mark "*", but
// only in a pair of regions. Does nothing before cluster version 5.
void commit_fence_marks(Draft& draft, const Command& fence);
// Creates the local deduplication row for a fence mark that arrived from the other region. Does
// nothing for any other record.
void merge_fence_mark(ApplyContext& context, std::string_view collection, std::string_view key);

}  // namespace mainstay::record
