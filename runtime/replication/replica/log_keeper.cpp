// forget() discards the log up to the lowest of three indexes: the end of the entries that the
// policy does not retain, the durable state of the records, and the entry before the first hold.
//
// For example, assume that the records are durable up to entry 900, and that the policy retains the
// entries after 700. The log is then discarded up to 700. If a member still needs entry 500, it is
// discarded only up to 499.
#include "runtime/replication/replica/log_keeper.hpp"

#include <algorithm>

#include "runtime/base/mutant.hpp"

namespace mainstay::replica {

namespace {

// `marks_` records the running total of the applied entries' sizes at intervals of 1/64 of
// RetentionPolicy::bytes_min. The retained size of the log is accurate to that amount.
constexpr std::uint64_t marks_per_retention = 64;
// The size of the record store is divided by this number to get the size of the retained log.
constexpr std::uint64_t store_per_retained_byte = 16;

}  // namespace

RetentionPolicy retention_for(std::uint64_t entries_max, std::uint64_t log_map_bytes) {
  RetentionPolicy policy;
  policy.entries_max = entries_max;
  policy.bytes_min = std::min(policy.bytes_min, log_map_bytes / 16);
  policy.bytes_max = log_map_bytes / 8;
  policy.held_bytes_min = log_map_bytes / 4;
  policy.held_bytes_max = log_map_bytes / 2;
  return policy;
}

LogKeeper::LogKeeper(const RetentionPolicy& policy, KeptLog log)
    : policy_{policy},
      memberships_{{0, std::move(log.membership)}},
      snapshot_{std::move(log.snapshot)},
      first_{log.first},
      marks_{Mark{log.first - 1, 0}},
      version_changed_{log.version_changed} {
  // The sizes of the entries from before this start are unknown, so they are assumed to be equal.
  for (std::uint64_t entry = 0; entry < log.entries; ++entry)
    count(first_ + entry, log.bytes / log.entries);
}

void LogKeeper::count(consensus::Index index, std::uint64_t bytes) {
  applied_bytes_ += bytes;
  if (applied_bytes_ - marks_.back().bytes > policy_.bytes_min / marks_per_retention)
    marks_.push_back({index, applied_bytes_});
}

void LogKeeper::applied(const std::vector<consensus::Entry>& entries) {
  for (const consensus::Entry& entry : entries) {
    count(entry.index, entry.bytes());
    if (entry.kind == consensus::EntryKind::version) {
      version_changed_ = entry.index;
      older_from_ = 0;
    }
    if (!entry.membership) continue;
    if (!copy_under_way()) memberships_.clear();
    memberships_.emplace_back(entry.index, *entry.membership);
  }
}

void LogKeeper::installed(const consensus::SnapshotMeta& snapshot) {
  *this = LogKeeper{policy_, {snapshot.membership, {}, snapshot.index + 1}};
}

void LogKeeper::serve_older_releases(bool wanted, consensus::Index applied) {
  if (!wanted || version_changed_ < first_)
    older_from_ = 0;
  else if (older_from_ == 0)
    older_from_ = applied;
}

// Returns the last log entry that the policy does not retain. It is the greatest of three indexes,
// which come from the size limit, the limit on the number of entries, and `older_from_`. Discarding
// the log up to `older_from_` removes a cluster version change that older releases cannot read.
// That index counts only once the records are durable up to it.
consensus::Index LogKeeper::beyond_retention(const LogNeeds& needs) {
  const std::uint64_t kept_bytes = std::clamp(needs.record_bytes / store_per_retained_byte,
                                              policy_.bytes_min, policy_.bytes_max);
  while (marks_.size() > 1 && applied_bytes_ - marks_[1].bytes >= kept_bytes) marks_.pop_front();
  const consensus::Index by_entries = needs.durable - std::min(needs.durable, policy_.entries_max);
  return std::max(
      {marks_.front().index, by_entries, older_from_ <= needs.durable ? older_from_ : 0});
}

// Returns the first log entry that must be kept because it is still needed (a hold), or 0 if there
// is none. Holds are ignored once the log is too large.
consensus::Index LogKeeper::first_held(const LogNeeds& needs) const {
  if (needs.log_bytes >
      std::clamp(needs.record_bytes, policy_.held_bytes_min, policy_.held_bytes_max))
    return 0;
  consensus::Index first = 0;
  // There are three holds: for a member or a service, for recomputing the records, and for the
  // entries after a snapshot copy that is in progress.
  for (const consensus::Index from : {needs.held_from, needs.replayable ? replayable_from() : 0,
                                      copied_from_ ? *copied_from_ + 1 : 0})
    if (from != 0 && (first == 0 || from < first)) first = from;
  return first;
}

consensus::Index LogKeeper::forget(const LogNeeds& needs) {
  consensus::Index to = beyond_retention(needs);
  if (!MUTANT(log_bytes_cut_past_checkpoint)) to = std::min(to, needs.durable);
  if (const consensus::Index held = first_held(needs); held != 0) to = std::min(to, held - 1);
  if (to < first_) return 0;
  first_ = to + 1;
  return to;
}

consensus::Index LogKeeper::replayable_from() const {
  if (snapshot_.index != 0 && !snapshot_is_obsolete()) return snapshot_.index + 1;
  return first_ == 1 && older_from_ == 0 ? 1 : 0;
}

// A node that joined without the beginning of the log has no membership until an entry carries one.
// It must not create a snapshot before then, because every node would reject a snapshot without
// voters.
bool LogKeeper::lacks_snapshot() const {
  if (copy_under_way() || memberships_.back().second.voters().empty()) return false;
  return snapshot_.index == 0;
}

const consensus::SnapshotMeta& LogKeeper::copy_made(consensus::SnapshotMeta snapshot) {
  for (const auto& [from, membership] : memberships_)
    if (from <= snapshot.index) snapshot.membership = membership;
  copied_from_.reset();
  return snapshot_ = std::move(snapshot);
}

bool LogKeeper::snapshot_is_obsolete() const {
  return snapshot_.index != 0 && (snapshot_.index + 1 < first_ || snapshot_.index < older_from_);
}

}  // namespace mainstay::replica
