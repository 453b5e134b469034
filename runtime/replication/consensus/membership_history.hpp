// Tracks the memberships in the log. A membership takes effect as soon as its entry is appended,
// and is rolled back if the entry is truncated (Ongaro's thesis, section 4.1). After a restart, the
// history is rebuilt from the membership at the start of the log and all later membership entries,
// committed or not.
#pragma once

#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

class MembershipHistory {
 public:
  // `base` is the membership at the start of the log. `entries` are the later membership entries,
  // oldest first.
  MembershipHistory(const Membership& base, Index base_index, const std::vector<Entry>& entries);

  const Membership& current() const { return *history_.back().membership; }
  // Returns the log index of the current membership.
  Index current_index() const { return history_.back().index; }

  // Returns true if the node is a voter in the current membership, or in an earlier one that a
  // truncation could bring back. A node that was removed by an uncommitted change must still
  // campaign, because its vote and its log may be needed to finish the change (thesis section
  // 4.2.2).
  bool may_be_voter(NodeId id, Incarnation incarnation) const;

  // REQUIRES: `index` is above current_index().
  void append(Index index, MembershipPtr membership);
  // Removes the memberships at `from` and later. Returns true if the current membership changed.
  bool truncate(Index from);
  // Records that the entries up to `index` can no longer be truncated.
  void committed(Index index);
  // Replaces the whole history with the membership of a snapshot at `index`.
  void restart_after(Index index, const Membership& membership);

 private:
  struct Step {
    Index index = 0;
    MembershipPtr membership;
  };
  std::vector<Step> history_;  // Never empty. The first element is committed.
};

// Checks that the members have IDs and incarnations, and are sorted by ID without duplicates. There
// must be at least one voter and at most limits::members_max members.
Result<void> validate(const Membership& membership);
// Checks that `next` differs from `current` in exactly one member. If that member's incarnation
// changes, it must be a learner in `next`.
Result<void> validate_change(const Membership& current, const Membership& next);

}  // namespace mainstay::consensus
