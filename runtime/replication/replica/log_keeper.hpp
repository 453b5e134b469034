// Decides how much of its Raft log a node keeps, and tracks the snapshot file that matches the log.
// Entries can be discarded up to the durable checkpoint of the records, so snapshot files are
// created only on demand (docs/design.md). It does no I/O, so the caller
// applies the entries and creates the files.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/replication/consensus/types.hpp"

namespace mainstay::replica {

// Determines how much of the log is kept. A member whose entries are gone needs a snapshot
// transfer, whose cost is proportional to the size of the record store. Both byte limits therefore
// grow with that size.
struct RetentionPolicy {
  // The number of applied entries that are kept for lagging members.
  std::uint64_t entries_max = 200'000;
  // The size of the kept entries is limited to a sixteenth of the record store's size. That limit
  // is clamped to these bounds.
  std::uint64_t bytes_min = 128ULL << 20;
  std::uint64_t bytes_max = 2ULL << 30;
  // A hold keeps the entries that a member or a service still needs. Holds are honoured until the
  // log is as large as the record store, clamped to these bounds.
  std::uint64_t held_bytes_min = 4ULL << 30;
  std::uint64_t held_bytes_max = 8ULL << 30;
};

// Returns the policy for the settings storage.snapshot_entries and storage.log_map_max.
RetentionPolicy retention_for(std::uint64_t entries_max, std::uint64_t log_map_bytes);

// The state of the log when the node starts.
struct KeptLog {
  consensus::Membership membership;  // The membership as of the applied index.
  consensus::SnapshotMeta snapshot;  // The last snapshot that this node created.
  consensus::Index first = 1;
  std::uint64_t entries = 0;             // The number of applied entries in the log.
  std::uint64_t bytes = 0;               // The size of these entries.
  consensus::Index version_changed = 0;  // The last entry that changed the cluster version.
};

// The current needs and sizes that determine how much of the log can be discarded.
struct LogNeeds {
  consensus::Index durable = 0;    // The records are durable on disk up to this entry.
  consensus::Index held_from = 0;  // The first entry that a member or a service needs, or 0.
  bool replayable = false;         // If true, the log is kept from LogKeeper::replayable_from().
  std::uint64_t log_bytes = 0;
  std::uint64_t record_bytes = 0;
};

class LogKeeper {
 public:
  LogKeeper(const RetentionPolicy& policy, KeptLog log);

  void applied(const std::vector<consensus::Entry>& entries);
  // Records that another node's snapshot has replaced the records. A snapshot copy that is in
  // progress becomes useless.
  void installed(const consensus::SnapshotMeta& snapshot);

  // Prepares the log for a rollback to an older release, which cannot read an entry that changes
  // the cluster version. `wanted` is true if such a release can read the stored records, so that
  // the log is the only obstacle. If `wanted` is true and the log still contains a version change,
  // the log is discarded up to `applied`, regardless of the policy. A snapshot from before
  // `applied` becomes obsolete.
  void serve_older_releases(bool wanted, consensus::Index applied);

  // Returns the index up to which the log must be discarded, or 0 if no further entries can be.
  consensus::Index forget(const LogNeeds& needs);
  consensus::Index first() const { return first_; }
  // Returns the entry from which the records could be recomputed. This is the entry after the
  // snapshot, or the first entry of a complete log. Returns 0 if they cannot be recomputed.
  consensus::Index replayable_from() const;

  // Returns whether there is no snapshot file and one can be created, by copying the records.
  bool lacks_snapshot() const;
  // Records that the records are being copied to a snapshot file, as of `applied` or later. Entries
  // continue to be applied meanwhile.
  void copy_begins(consensus::Index applied) { copied_from_ = applied; }
  bool copy_under_way() const { return copied_from_.has_value(); }
  void copy_failed() { copied_from_.reset(); }
  // Records the finished copy. Returns the snapshot with its membership filled in, ready to be
  // offered to other nodes.
  const consensus::SnapshotMeta& copy_made(consensus::SnapshotMeta snapshot);

  // Returns the last snapshot that this node created. It is empty after an installation or a
  // withdrawal.
  const consensus::SnapshotMeta& snapshot() const { return snapshot_; }
  // Returns whether the entries that follow the snapshot have been discarded, or are about to be.
  bool snapshot_is_obsolete() const;
  void withdraw_snapshot() { snapshot_ = {}; }

 private:
  // The value of `applied_bytes_` after the entry `index`. Marks are taken at intervals, and
  // translate a limit in bytes into a log index.
  struct Mark {
    consensus::Index index = 0;
    std::uint64_t bytes = 0;
  };

  // Adds an applied entry's size to `applied_bytes_`, and takes a mark if one is due.
  void count(consensus::Index index, std::uint64_t bytes);
  // Returns the last entry that the policy does not retain, regardless of holds.
  consensus::Index beyond_retention(const LogNeeds& needs);
  // Returns the first entry that a hold keeps, or 0 if no hold applies.
  consensus::Index first_held(const LogNeeds& needs) const;

  RetentionPolicy policy_;
  // The memberships since the last copy began, each with the index from which it applies.
  std::vector<std::pair<consensus::Index, consensus::Membership>> memberships_;
  consensus::SnapshotMeta snapshot_;
  consensus::Index first_;  // The log's first index.
  std::optional<consensus::Index> copied_from_;
  std::uint64_t applied_bytes_ = 0;
  std::deque<Mark> marks_;  // Never empty. The first mark is at or before the retained entries.
  consensus::Index version_changed_;
  // The index up to which the log must be discarded so that older releases can read it (see
  // serve_older_releases()), or 0 if that is not needed.
  consensus::Index older_from_ = 0;
};

}  // namespace mainstay::replica
