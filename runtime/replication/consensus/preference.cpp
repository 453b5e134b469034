// Leader preference for clusters that span several zones. A node's merit is the number of voters
// that it can reach, followed by its configured priority. Each follower reports its merit in its
// heartbeat replies. The leader transfers the leadership to a voter that has had a higher merit for
// long enough. Merit never affects elections, because the node with the lowest priority may hold
// the only complete log.
#include <algorithm>
#include <tuple>

#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

// Returns this node's merit as a leader. A node that could not become the leader reports that it
// reaches 0 voters. It is then never chosen as the target of a leadership transfer, which would
// fail and delay proposals.
Merit Core::Impl::own_merit() const {
  const bool can_lead =
      !quarantined && !conflict && persists.oldest_age(now) < options.disk_stall_ticks;
  return {can_lead ? reach : std::uint8_t{0}, options.priority,
          options.has_zone || options.priority != limits::node_priority_default};
}

// Returns true if any member has a zone or a priority other than the default ("is labelled").
bool Core::Impl::has_labelled_member() const {
  return own_merit().labelled ||
         std::ranges::any_of(progress, [](const auto& one) { return one.second.merit.labelled; });
}

// Returns true if the member may be considered as a better leader. Either it or the leader must
// have a zone or a priority other than the default (`labelled`). A member that is draining, or that
// is low on disk space while the leader is healthy, is excluded, because it would transfer the
// leadership back at once.
bool Core::Impl::may_be_preferred(NodeId id, const Progress& member) const {
  if (id == options.id || member.merit.reach == 0) return false;
  if (!member.merit.labelled && !own_merit().labelled) return false;
  return is_voter(id) && member.active() && !member.draining &&
         fitness_of(false, member.disk_low) >= fitness_of(draining, disk_low);
}

// Returns true if the member has stored and applied nearly the whole log.
bool Core::Impl::is_ready_to_lead(const Progress& member) const {
  return member.state() == ProgressState::replicate &&
         log.last() - member.match() <= options.promote_lag_entries &&
         member.applied + options.promote_lag_entries >= commit;
}

// Transfers the leadership to a voter that has had a higher merit than the leader for long enough.
// The required time is `reach_delay_ticks` if the voter reaches more voters than the leader, and
// otherwise `failback_ticks`. If several voters qualify, the highest merit wins. Ties prefer a
// voter that was not the target of the last failed transfer, and then the longest log.
void Core::Impl::tick_preference() {
  const auto own = rank_of({reach, options.priority});
  const auto order = [this](NodeId id) {
    const Progress& member = progress.at(id);
    return std::tuple{rank_of(member.merit), id != failed_successor, member.match()};
  };
  NodeId best;
  for (auto& [id, member] : progress) {
    const auto theirs = rank_of(member.merit);
    const bool is_better = may_be_preferred(id, member) &&
                           (theirs > own || (MUTANT(preference_accepts_equals) && theirs == own));
    member.preferred_ticks = is_better ? member.preferred_ticks + 1 : 0;
    member.reaches_more_ticks =
        is_better && theirs.first > own.first ? member.reaches_more_ticks + 1 : 0;
    const bool is_due = is_better && (member.reaches_more_ticks >= options.reach_delay_ticks ||
                                      member.preferred_ticks >= options.failback_ticks);
    if (is_due && is_ready_to_lead(member) && (!best || order(id) > order(best))) best = id;
  }
  if (!best || transfer_target || handover_rest > 0 || !transfer(best)) return;
  // If the transfer fails, the voter has to wait for the whole delay again.
  Progress& chosen = progress.at(best);
  chosen.preferred_ticks = chosen.reaches_more_ticks = 0;
}

}  // namespace mainstay::consensus
