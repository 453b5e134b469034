// Conflicts between regions. Each is a record of system_collection::conflicts, with the losing
// value in a second record. Both replicate, so either region can settle a conflict. Pure.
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
  concurrent_write,  // `loser` was not applied
  bound_broken,      // the ledger entry `loser` was applied and took a balance below its bound
  reversed_twice,    // the ledger entry `loser` was applied and reversed an entry a second time
  fenced_write,      // `loser` was applied, although this region had fenced or rejected its key
  late_turn,         // an actor of a lost region posted the ledger entry `loser`, which was applied
};
std::string_view to_string(ConflictReason reason);

struct ConflictVersion {
  HlcStamp stamp;
  RegionNumber region = 0;
  bool deleted = false;

  bool operator==(const ConflictVersion&) const = default;
};

struct Conflict {
  // Starts with "open-" if a person must decide, and with "auto-" if it expires. Ids with the same
  // start sort by `found_millis`.
  std::string id;
  ConflictReason reason = ConflictReason::concurrent_write;
  std::string collection;
  std::string key;
  ConflictRule rule = ConflictRule::last_writer_wins;  // the one that was in effect
  ConflictVersion loser;
  ConflictVersion winner;  // only for concurrent_write
  std::uint64_t found_millis = 0;
  RegionNumber found_by = 0;
  std::string detail;  // a sentence, for the other reasons

  bool needs_decision() const { return rule != ConflictRule::last_writer_wins; }
  bool operator==(const Conflict&) const = default;
};

std::optional<Conflict> find_conflict(const StateReader& view, std::string_view id);
// Empty if the loser is a deletion, or if there is no such conflict.
Bytes losing_value(const StateReader& view, std::string_view id);
// In the order of ids, starting after `after`.
void scan_conflicts(const StateReader& view, std::string_view after,
                    const std::function<bool(const Conflict&)>& visit);

struct ConflictCounts {
  std::uint64_t open = 0;  // a person must decide
  std::uint64_t expiring = 0;
};
// Each count stops at `most`.
ConflictCounts count_conflicts(const StateReader& view, std::uint64_t most = UINT64_MAX);

// The following are ordinary transactions.

// Errors: not_found.
Result<Command> drop_conflict(const StateReader& view, std::string_view id);
// Writes the loser again and drops the conflict, unless the record has changed since `view`.
// Errors: not_found; conflict (only documents of users' collections can be written again).
Result<Command> take_conflict(const StateReader& view, std::string_view id);
// Drops some conflicts that have been kept for `conflict_kept_ms`. Empty if none is due.
std::optional<Command> drop_expired_conflicts(const StateReader& view, std::uint64_t now_millis);

}  // namespace mainstay::record
