// The log compaction logic of release 0.5, which takes snapshots periodically and discards only the
// log entries that a snapshot covers. Simulated nodes use it to act as that release in a mixed
// cluster.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/replication/replica/log_keeper.hpp"
#include "tests/harness/compaction.hpp"

namespace mainstay::harness {

class ReleasedLogKeeper {
 public:
  ReleasedLogKeeper(const CompactionPolicy& policy, replica::KeptLog log)
      : policy_{policy},
        kept_{fitted(policy, log.entries, log.bytes)},
        memberships_{{0, std::move(log.membership)}},
        snapshot_{std::move(log.snapshot)},
        first_{log.first},
        due_from_{std::max(first_, snapshot_.index)},
        since_{log.entries, log.bytes},
        version_changed_{log.version_changed} {}

  void applied(const std::vector<consensus::Entry>& entries) {
    for (const consensus::Entry& entry : entries) {
      ++since_.entries;
      since_.bytes += entry.bytes();
      if (entry.kind == consensus::EntryKind::version) {
        version_changed_ = entry.index;
        older_from_ = 0;
      }
      if (!entry.membership) continue;
      if (!copied_) memberships_.clear();
      memberships_.emplace_back(entry.index, *entry.membership);
    }
  }

  // Called when another node's snapshot has replaced the records. A copy in progress is abandoned.
  void installed(const consensus::SnapshotMeta& snapshot) {
    *this = ReleasedLogKeeper{policy_, {snapshot.membership, {}, snapshot.index + 1}};
  }

  // Prepares the log for a downgrade. Set `wanted` if an older release could read the records. That
  // release may still be unable to read the log entries up to the last version change. The keeper
  // then requests a snapshot at `applied` or later, and keeps no entries before that snapshot.
  void serve_older_releases(bool wanted, consensus::Index applied) {
    if (!wanted || version_changed_ < first_)
      older_from_ = 0;
    else if (older_from_ == 0)
      older_from_ = applied;
  }

  // Returns whether to take a snapshot. `synced` is the last index that is applied and durable.
  // `records` is the size of a copy in bytes. `wanted` means that a member cannot catch up without
  // a snapshot.
  bool wants_snapshot(consensus::Index synced, std::uint64_t records, bool wanted) const {
    // A node that joined without the start of the log has no membership until it applies a
    // membership entry. Every node would reject a snapshot without voters.
    if (copied_ || memberships_.back().second.voters().empty()) return false;
    // A node that started from another node's snapshot has no snapshot of its own, and its log
    // begins after that snapshot. As the leader, it could not serve a member that needs earlier
    // entries. The core offers a local snapshot as soon as it is published, so `wanted` does not
    // request another one while a usable snapshot exists.
    const bool offered = snapshot_.index != 0 && snapshot_.index + 1 >= first_;
    const bool for_older = snapshot_.index < older_from_ && older_from_ <= synced;
    return (wanted && !offered) || for_older ||
           snapshot_due(policy_, {due_from_, synced, since_.bytes, records});
  }

  // Called when the copy of the records starts. Entries continue to be applied during the copy.
  void copy_begins() { copied_ = std::exchange(since_, {}); }
  // Called when the copy has finished. Returns the snapshot to offer, with its membership filled
  // in.
  const consensus::SnapshotMeta& copy_made(consensus::SnapshotMeta snapshot) {
    for (const auto& [from, membership] : memberships_)
      if (from <= snapshot.index) snapshot.membership = membership;
    kept_ = fitted(policy_, copied_->entries, copied_->bytes);
    copied_.reset();
    due_from_ = snapshot.index;
    return snapshot_ = std::move(snapshot);
  }

  // Returns the last snapshot that this node took. It is empty after installed() or
  // withdraw_snapshot().
  const consensus::SnapshotMeta& snapshot() const { return snapshot_; }
  void withdraw_snapshot() { snapshot_ = {}; }

  // Returns the index up to which the log should be discarded, or 0 if nothing more can be
  // discarded. A member needs the entries from `needed_from` on, unless that is 0. They are kept
  // until the log's size `log_bytes` exceeds the policy's limit.
  consensus::Index forget(consensus::Index synced, consensus::Index needed_from,
                          std::uint64_t log_bytes) {
    if (snapshot_.index == 0) return 0;
    // The lagging member gets a snapshot instead.
    if (log_bytes > kept_.pinned_bytes_max) needed_from = 0;
    CompactionPolicy policy = kept_;
    if (older_from_ != 0 && snapshot_.index >= older_from_) policy.keep_entries = 0;
    const consensus::Index to = compact_to(policy, synced, snapshot_.index, needed_from);
    if (to < first_) return 0;
    first_ = to + 1;
    return to;
  }

 private:
  struct Applied {
    std::uint64_t entries = 0;
    std::uint64_t bytes = 0;
  };

  CompactionPolicy policy_;
  // The policy for the entries that stay in the log although the snapshot covers them.
  CompactionPolicy kept_;
  // The memberships that a snapshot may still need, each with the index at which it takes effect.
  std::vector<std::pair<consensus::Index, consensus::Membership>> memberships_;
  consensus::SnapshotMeta snapshot_;
  consensus::Index first_;     // The first index of the log.
  consensus::Index due_from_;  // Entries after this index count toward the next snapshot.
  Applied since_;              // The entries applied since the last copy began.
  // The entries between the previous copy and the copy in progress, if there is one.
  std::optional<Applied> copied_;
  consensus::Index version_changed_;
  // The applied index at which serve_older_releases() was turned on, or 0 if it is off.
  consensus::Index older_from_ = 0;
};

}  // namespace mainstay::harness
