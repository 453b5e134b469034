// The log compaction rule of release 0.5: when a node takes a snapshot, and how much of the log it
// then discards. The simulator uses it for nodes of that release, and programs written for that
// release may include this header. The current rule is in log_keeper.hpp. All functions are pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/replication/consensus/types.hpp"

namespace mainstay::harness {

struct CompactionPolicy {
  std::uint64_t entries_max = 200'000;     // A snapshot is due after this many log entries.
  std::uint64_t bytes_max = 512ULL << 20;  // A snapshot is also due after this many payload bytes.
  // The number of entries kept for followers that lag slightly.
  std::uint64_t keep_entries = 20'000;
  // The log entries that a catching-up member needs are kept, until the log reaches this size.
  std::uint64_t pinned_bytes_max = 4ULL << 30;
  // A snapshot takes time proportional to the size of the records. If the records exceed
  // `bytes_max`, the next snapshot waits until the log has grown by `records_share` of the excess,
  // or by `room_max` if that is less. For example, an excess of 2 GiB requires 512 MiB of log.
  // Otherwise the total cost of snapshots would be quadratic in the data written to a growing
  // store.
  double records_share = 0.25;
  std::uint64_t room_max = 1ULL << 30;
};

// Derives a policy from the operator's settings. The entry counts are proportional to
// `entries_max`. The byte limits are fractions of the log's maximum size, which leaves room for the
// retained entries.
inline CompactionPolicy policy_for(std::uint64_t entries_max, std::uint64_t log_map_bytes) {
  CompactionPolicy policy;
  policy.entries_max = entries_max;
  policy.bytes_max = std::min(policy.bytes_max, log_map_bytes / 16);
  policy.room_max = std::min(policy.room_max, log_map_bytes / 8);
  policy.keep_entries = entries_max / 10;
  policy.pinned_bytes_max = log_map_bytes / 4;
  return policy;
}

// Returns a policy with thresholds that differ from node to node. All nodes apply the same entries
// at the same time, and a snapshot uses much disk and CPU, so they should not all take one at once.
inline CompactionPolicy staggered(CompactionPolicy policy, NodeId node) {
  const std::uint64_t step = node.value % 8;
  policy.entries_max += step * (policy.entries_max / 16);
  policy.bytes_max += step * (policy.bytes_max / 16);
  policy.records_share += static_cast<double>(step) * (policy.records_share / 16);
  policy.room_max += step * (policy.room_max / 16);
  return policy;
}

// Lowers `keep_entries` if the entries are large, so that the retained entries take at most a tenth
// of `bytes_max`. `entries` and `bytes` are the totals since the last snapshot.
inline CompactionPolicy fitted(CompactionPolicy policy, std::uint64_t entries,
                               std::uint64_t bytes) {
  if (entries == 0 || bytes < entries) return policy;
  const std::uint64_t fitting = policy.bytes_max / (bytes / entries);
  policy.keep_entries = std::min(policy.keep_entries, fitting / 10);
  return policy;
}

struct LogUse {
  consensus::Index first = 1;    // The log's first index, or the index of the last snapshot.
  consensus::Index applied = 0;  // The last index that has been applied and synced to disk.
  std::uint64_t bytes = 0;       // The payload bytes applied since the last snapshot.
  std::uint64_t records = 0;     // The size that a snapshot would have, in bytes.
};

inline bool snapshot_due(const CompactionPolicy& policy, const LogUse& use) {
  if (use.applied < use.first) return false;
  if (use.applied - use.first < policy.entries_max && use.bytes < policy.bytes_max) return false;
  const std::uint64_t beyond = use.records - std::min(use.records, policy.bytes_max);
  const auto share = static_cast<std::uint64_t>(policy.records_share * static_cast<double>(beyond));
  return use.bytes >= std::min(share, policy.room_max);
}

// Returns the last index that may be discarded from the log, or 0 if there is none. It never
// exceeds `synced` or `snapshot`. It also stays before `needed_from`, the first index that a
// catching-up member needs (0 if there is no such member).
inline consensus::Index compact_to(const CompactionPolicy& policy, consensus::Index synced,
                                   consensus::Index snapshot, consensus::Index needed_from) {
  const consensus::Index covered = std::min(synced, snapshot);
  if (covered <= policy.keep_entries) return 0;
  const consensus::Index to = covered - policy.keep_entries;
  return needed_from == 0 ? to : std::min(to, needed_from - 1);
}

}  // namespace mainstay::harness
