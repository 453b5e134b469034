// Implements leadership transfer (Ongaro's thesis, section 3.10). The leader brings the target's
// log up to date, and then sends it timeout_now, which makes the target start an election at once.
//
// A leader transfers on request. It also starts a transfer by itself, called a handover, in these
// cases:
//
//   - It is draining, which means that it is being taken out of service.
//   - It is quarantined, which means that its data has diverged or is not trusted yet.
//   - Its disk stalls or is nearly full.
//
// Two properties rank the possible successors. Fitness is, from worst to best, `draining`,
// `short_of_space` or `fit`. Merit is the number of voters that a node can reach, followed by its
// configured priority.
#include <algorithm>
#include <tuple>
#include <utility>

#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

Result<void> Core::Impl::transfer(NodeId to) {
  if (role != CoreRole::leader)
    return fail(Errc::not_leader, "node " + to_string(options.id) + " is not the leader");
  if (transfer_target)
    return fail(Errc::conflict,
                "leadership is already being transferred to node " + to_string(transfer_target));
  const NodeId target = to ? to : best_successor(Fitness::draining, false, Ranking::by_merit);
  if (!target || target == options.id || !is_voter(target))
    return fail(
        Errc::invalid_argument,
        "cannot transfer leadership: the target must be a voter other than the current leader");
  transfer_target = target;
  transfer_elapsed = 0;
  dirty = true;
  try_timeout_now(target, progress.at(target));
  return {};
}

// Sends timeout_now to the target of the transfer, but only once the target has the whole log. It
// is called for each reply from the target, so that a lost message does not fail the transfer.
void Core::Impl::try_timeout_now(NodeId id, const Progress& member) {
  if (role != CoreRole::leader || id != transfer_target || member.match() != log.last()) return;
  send(message_to(id, MessageType::timeout_now));
}

// Thesis section 3.10: "If leadership transfer does not complete after about an election timeout,
// the prior leader aborts the transfer and resumes accepting client requests."
void Core::Impl::tick_transfer() {
  if (handover_rest > 0) --handover_rest;
  if (!transfer_target || ++transfer_elapsed < options.election_ticks_min) return;
  failed_successor = std::exchange(transfer_target, NodeId{});
  // `handover_rest` is the number of ticks until the next automatic transfer. This pause doubles
  // after each failure, because the cause of the failure may persist.
  handover_rest = options.election_ticks_max << std::min(handovers_failed++, 7U);
}

void Core::Impl::on_timeout_now(const Message& message) {
  hear_leader(message);
  // The argument `true` skips the pre-vote. If this node may not campaign yet, the leader repeats
  // timeout_now after this node's next reply, or gives up.
  if (may_campaign()) campaign(true);
}

// Returns the best active voter whose fitness is at least `least`. The criteria are, in this order:
//   1. The voter is near the end of the log, because proposals wait while it catches up.
//      With `must_be_near`, other voters are excluded.
//   2. The voter has the highest Fitness.
//   3. The voter was not the target of the last failed transfer.
//   4. The voter has the highest merit (only with Ranking::by_merit).
//   5. The voter has the longest log.
//   6. The voter has the lowest ID.
// A leader that steps down at once uses Ranking::by_log, because it cannot wait for its successor
// to catch up.
NodeId Core::Impl::best_successor(Fitness least, bool must_be_near, Ranking ranking) const {
  // Merit counts only if some member has a zone or a priority other than the default.
  const bool by_merit = ranking == Ranking::by_merit && has_labelled_member();
  NodeId best;
  std::tuple<bool, Fitness, bool, decltype(rank_of({})), Index> best_rank{};
  for (const auto& [id, member] : progress) {
    if (id == options.id || !is_voter(id) || !member.active()) continue;
    if (member.state() == ProgressState::snapshot || member.match() == 0) continue;
    const bool near = log.last() - member.match() <= options.promote_lag_entries;
    const Fitness fitness = fitness_of(member.draining, member.disk_low);
    if (fitness < least || (must_be_near && !near)) continue;
    const std::tuple rank{near, fitness, id != failed_successor,
                          rank_of(by_merit ? member.merit : Merit{}), member.match()};
    if (best && rank <= best_rank) continue;
    best = id;
    best_rank = rank;
  }
  return best;
}

// Starts an automatic transfer to best_successor(), unless the pause after a failed transfer is
// still running. Returns true if a transfer is in progress afterwards.
bool Core::Impl::hand_over(Fitness least, bool must_be_near) {
  if (transfer_target) return true;
  if (handover_rest > 0) return false;
  const NodeId successor = best_successor(least, must_be_near, Ranking::by_merit);
  return successor && transfer(successor).has_value();
}

// Returns true if this node is the leader, and the voters that have free disk space are too few for
// a quorum.
//
// A voter that has not reported yet is assumed to have space, so that a new leader does not reject
// writes needlessly. A voter that has been silent for long is assumed to have none, because every
// write then depends on the other voters, whose disks must not fill up.
bool Core::Impl::majority_disk_low() const {
  // A voter counts as silent after it has missed this many quorum checks. That is about ten
  // seconds, which is longer than a restart.
  constexpr std::uint32_t silent_checks_max = 50;
  return role == CoreRole::leader && !has_quorum(voter_sets(), [this](NodeId id) {
           if (id == options.id) return !disk_low;
           const Progress& member = progress.at(id);
           return !member.disk_low && member.silent_checks < silent_checks_max;
         });
}

// Returns true if the leader's disk has stalled for so long that another node should lead. `age` is
// the number of ticks for which the oldest pending log write has been waiting.
//
// Shared storage stalls on all nodes at once, and a new leader would not help then. The limit is
// therefore normally five times `disk_stall_ticks`. It is only `disk_stall_ticks` if the leader is
// "outpaced", which means that another voter has kept storing new entries for `slow_ticks`. A voter
// that recovered only a moment before the leader thus does not count.
bool Core::Impl::tick_disk_stall() {
  constexpr std::uint64_t shared_stall_factor = 5;
  const std::uint64_t age = persists.oldest_age(now);
  const std::uint32_t slow_ticks = options.disk_stall_ticks / 4;
  if (age <= slow_ticks) {
    stall_mark = log.last();
    outpaced_until = outpaced_ticks = 0;
    return false;
  }
  // A voter proves that its disk works by storing the entry `stall_mark`. Each proof is valid for
  // `slow_ticks`, and moves the mark to the end of the log. `outpaced_ticks` counts how long there
  // has been a valid proof without interruption.
  const auto has_stored = [this](NodeId id) {
    const Progress* member = progress_of(id);
    return id != options.id && member != nullptr && member->match() >= stall_mark;
  };
  if (std::ranges::any_of(memberships.current().voters(), has_stored)) {
    stall_mark = log.last();
    outpaced_until = now + slow_ticks;
  }
  outpaced_ticks = now < outpaced_until ? outpaced_ticks + 1 : 0;
  return age >= (outpaced_ticks >= slow_ticks ? 1 : shared_stall_factor) * options.disk_stall_ticks;
}

// Gives up the leadership if this node should not lead. It tries a transfer first, because that
// costs one round trip instead of an election timeout.
void Core::Impl::tick_handover() {
  const bool alone = memberships.current().voters() == std::vector<NodeId>{options.id};
  if (alone && !quarantined) return;
  // A quarantined leader steps down at once, even if no successor has the whole log.
  if (quarantined) {
    const NodeId successor = best_successor();
    if (successor && progress.at(successor).match() == log.last())
      send(message_to(successor, MessageType::timeout_now));
    become_follower(term, NodeId{});
    return;
  }
  // The successor must be fitter than this node, so that the leadership cannot move in a cycle.
  if (draining)
    static_cast<void>(hand_over(Fitness::short_of_space));
  else if (disk_low)
    static_cast<void>(hand_over(Fitness::fit, true));
  tick_preference();
  if (!tick_disk_stall()) return;
  // This is a planted bug for mutation testing. MUTANT() is false in a normal build.
  if (MUTANT(S4_reuse_index_after_failed_append)) {
    if (log.stored() < log.last()) truncate_log(log.stored() + 1);
    return;
  }
  if (!hand_over(Fitness::draining)) become_follower(term, NodeId{});
}

}  // namespace mainstay::consensus
