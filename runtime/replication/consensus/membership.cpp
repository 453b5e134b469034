// Implements membership changes, which affect one member at a time (Ongaro's thesis, section 4.1).
// It also decides from which senders the core accepts messages.
//
// A member is identified by its node ID and its incarnation, which is the random ID of its data
// directory. `memberships` (MembershipHistory) tracks the member lists in the log. A list takes
// effect as soon as it is appended. On a leader, `progress` records how far each member's log
// matches. MUTANT(name) guards a deliberate bug for mutation testing, and is false in a normal
// build.
#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

// --- Identity ---

// Returns true if the message names this node's ID and incarnation (the random ID of its data
// directory). A node that lost its disk has a new incarnation, and must not respond to messages for
// its former incarnation. The check does not use the member list, because a joining node has none
// yet.
bool Core::Impl::is_addressed_to_us(const Message& message) const {
  if (MUTANT(lost_disk_rejoins_under_old_id)) return message.to == options.id;
  return message.to == options.id && message.to_incarnation == options.incarnation;
}

bool Core::Impl::sender_is_known(const Message& message) const {
  const Member* member = memberships.current().find(message.from);
  if (MUTANT(lost_disk_rejoins_under_old_id)) return member != nullptr;
  return member != nullptr && member->incarnation == message.from_incarnation;
}

// Returns true if a sender that is not in this node's membership may belong to a newer membership.
// A leader may, because the nodes that elected it had such a membership. A candidate may only if
// its log is ahead of this node's log. The result is always false for a reply.
bool Core::Impl::sender_may_be_newer(const Message& message) const {
  if (!message.from_incarnation) return false;
  switch (message.type) {
    case MessageType::append:
    case MessageType::heartbeat:
    case MessageType::snapshot:
    case MessageType::timeout_now:
      return true;
    case MessageType::vote:
    case MessageType::pre_vote:
      // The candidate's log must be strictly more up to date than this node's log.
      return log.not_ahead_of(message.index, message.log_term) &&
             (message.index != log.last() || message.log_term != log.last_term());
    default:
      return false;
  }
}

// --- Quorums ---

VoterSets Core::Impl::voter_sets() const {
  std::vector<NodeId> voters = memberships.current().voters();
  if (MUTANT(learner_counts_in_quorum)) {
    voters.clear();
    for (const Member& member : memberships.current().members) voters.push_back(member.id);
  }
  return {std::move(voters)};
}

// A voter is identified by its ID and its incarnation. If this node has another incarnation than
// the listed one, it is not that voter.
bool Core::Impl::is_voter(NodeId id) const {
  const Member* member = memberships.current().find(id);
  if (member == nullptr || member->role != MemberRole::voter) return false;
  return id != options.id || member->incarnation == options.incarnation ||
         MUTANT(lost_disk_rejoins_under_old_id);
}

// Returns true if this node is a voter in the current membership, or in an earlier one whose
// replacement is not committed yet.
bool Core::Impl::may_be_voter() const {
  if (MUTANT(lost_disk_rejoins_under_old_id) && is_voter(options.id)) return true;
  return memberships.may_be_voter(options.id, options.incarnation);
}

// --- Changes ---

// Only one change may be in progress at a time. Following Ongaro's correction of 2015, no change
// may start before an entry of the current term is committed.
Result<void> Core::Impl::may_change_membership() const {
  if (role != CoreRole::leader)
    return fail(Errc::not_leader, "node " + to_string(options.id) + " is not the leader");
  if (!committed_in_this_term() && !MUTANT(membership_change_before_own_term_commit))
    return fail(Errc::conflict,
                "the leader was just elected and has not committed an entry yet. Retry shortly");
  if (memberships.current_index() > commit && !MUTANT(two_membership_changes_at_once))
    return fail(Errc::conflict,
                "another membership change is in progress. Retry when it has finished");
  return {};
}

Result<Index> Core::Impl::propose_membership(Membership next) {
  TRY(may_change_membership());
  TRY(validate_change(memberships.current(), next));
  Entry entry;
  entry.kind = EntryKind::membership;
  entry.membership = std::make_shared<const Membership>(std::move(next));
  std::vector<Entry> entries;
  entries.push_back(std::move(entry));
  return propose(std::move(entries));
}

// Keeps one Progress for every member of the current membership, and one for this node even while
// it is being removed.
void Core::Impl::sync_progress() {
  const Membership& current = memberships.current();
  for (auto at = progress.begin(); at != progress.end();) {
    const bool stays = at->first == options.id || current.find(at->first) != nullptr;
    at = stays ? std::next(at) : progress.erase(at);
  }
  const Progress::Window window{options.inflight_appends_max, options.inflight_bytes_max};
  const Index next = log.last() + 1;
  progress.try_emplace(options.id, next, window);
  for (const Member& member : current.members) {
    const auto [at, added] = progress.try_emplace(member.id, next, window);
    // A member with another incarnation has lost its disk, so its recorded progress no longer
    // holds.
    if (!added && at->second.incarnation != member.incarnation && member.id != options.id) {
      at->second = Progress{next, window};
    }
    at->second.incarnation = member.incarnation;
  }
  dirty = true;
}

// Promotes a learner to a voter when it has stayed close to the end of the log for long enough.
void Core::Impl::tick_promotion() {
  NodeId ready;
  for (const Member& member : memberships.current().members) {
    Progress& follower = progress.at(member.id);
    const bool close = member.role == MemberRole::learner && member.auto_promote &&
                       follower.state() == ProgressState::replicate && follower.active() &&
                       log.last() - follower.match() <= options.promote_lag_entries;
    follower.close_ticks = close ? follower.close_ticks + 1 : 0;
    if (!ready && follower.close_ticks >= options.promote_stable_ticks) ready = member.id;
  }
  if (!ready || transfer_target || !may_change_membership()) return;
  Membership next = memberships.current();
  for (Member& member : next.members) {
    if (member.id != ready) continue;
    member.role = MemberRole::voter;
    member.auto_promote = false;
  }
  // This can fail only if too much data is uncommitted. The next tick then tries again.
  static_cast<void>(propose_membership(std::move(next)));
}

// A leader that removes itself keeps leading until the change is committed, but does not count
// itself in the quorum (thesis section 4.2.2).
void Core::Impl::step_down_if_removed() {
  if (is_voter(options.id) || memberships.current_index() > commit) return;
  send_appends();  // Announce the commit to the other members first.
  const NodeId successor = best_successor();
  if (successor && progress.at(successor).match() == log.last())
    send(message_to(successor, MessageType::timeout_now));
  become_follower(term, NodeId{});
}

}  // namespace mainstay::consensus
