// Reads and resolves conflicts between regions. A conflict arises when both regions write the same
// record and one version loses, or when a merged write breaks a rule (ConflictReason). Each
// conflict is a record in system_collection::conflicts, with the losing value in a second record.
// Both records are replicated, so either region can resolve the conflict. Does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/regions/pairing.hpp"

namespace mainstay::record {

// How long a conflict that needs no decision is kept.
inline constexpr std::uint64_t conflict_kept_ms = 30ULL * 24 * 3'600'000;

enum class ConflictReason : std::uint8_t {
  concurrent_write,  // Both regions wrote the record, and `loser` was not applied.
  bound_broken,      // The ledger entry `loser` was applied and lowered a balance below its bound.
  reversed_twice,    // The ledger entry `loser` was applied and reversed an entry a second time.
  // `loser` was applied, although this region had cancelled (fenced) or rejected the write with
  // that idempotency key.
  fenced_write,
  // A durable actor posted the ledger entry `loser` before its region was lost. The entry was
  // applied, but the actor may have posted it again since.
  late_turn,
};
std::string_view to_string(ConflictReason reason);

struct ConflictVersion {
  HlcStamp stamp;
  RegionNumber region = 0;
  bool deleted = false;

  bool operator==(const ConflictVersion&) const = default;
};

struct Conflict {
  // Starts with "open-" if a person must decide, and with "auto-" if the conflict expires
  // automatically. IDs with the same prefix sort by `found_millis`.
  std::string id;
  ConflictReason reason = ConflictReason::concurrent_write;
  std::string collection;
  std::string key;
  ConflictRule rule = ConflictRule::last_writer_wins;  // The rule that was in effect.
  // For concurrent_write, this is the version that lost. For any other reason, it is the version
  // that was applied and caused the conflict.
  ConflictVersion loser;
  ConflictVersion winner;  // Set only for concurrent_write.
  std::uint64_t found_millis = 0;
  RegionNumber found_by = 0;
  std::string detail;  // An explanatory sentence, for all reasons except concurrent_write.

  bool needs_decision() const { return rule != ConflictRule::last_writer_wins; }
  bool operator==(const Conflict&) const = default;
};

std::optional<Conflict> find_conflict(const StateReader& view, std::string_view id);
// Returns the losing value. It is empty if the loser is a deletion, or if there is no such
// conflict.
Bytes losing_value(const StateReader& view, std::string_view id);
// Visits the conflicts in the order of their IDs, starting after the ID `after`.
void scan_conflicts(const StateReader& view, std::string_view after,
                    const std::function<bool(const Conflict&)>& visit);

struct ConflictCounts {
  std::uint64_t open = 0;  // The conflicts that a person must decide.
  std::uint64_t expiring = 0;
};
// Each count stops at `most`.
ConflictCounts count_conflicts(const StateReader& view, std::uint64_t most = UINT64_MAX);

// The following functions return ordinary transactions, which the caller must submit.
//
// Returns the command that deletes a conflict. Errors: not_found.

// Errors: not_found.
Result<Command> drop_conflict(const StateReader& view, std::string_view id);
// Returns the command that writes the losing version again and deletes the conflict. It is rejected
// if the record has changed since `view`. Errors: not_found, or conflict if the record is not a
// document in a user's collection.
Result<Command> take_conflict(const StateReader& view, std::string_view id);
// Returns a command that deletes some of the expiring conflicts that are older than
// `conflict_kept_ms`. Returns nullopt if there are none.
std::optional<Command> drop_expired_conflicts(const StateReader& view, std::uint64_t now_millis);

}  // namespace mainstay::record
