// The part of the Driver (driver.hpp) that lets an idle node skip ticks, and that speeds up
// elections. Both apply only if `options_.saves_wakeups` is set. Besides the Raft core (`core_`),
// it uses these members:
// - `idle_ticks_`: the consecutive ticks with no activity except heartbeats.
// - `in_flight_`, `held_`, `proposals_`, `admin_`: unfinished log writes, committed entries that
//   wait to be applied, queued writes, and administrative requests that wait for their result.
// - `ticks_to_check_`: the ticks until the nodes' state hashes are next compared.
#include <algorithm>

#include "runtime/replication/consensus/quorum.hpp"
#include "runtime/replication/replica/driver.hpp"

namespace mainstay::replica {

// Returns how many ticks may pass before the next call of tick(). The result is 1 unless the node
// is idle.
std::uint32_t Driver::ticks_to_sleep() const {
  // The node skips ticks only after this many idle ticks. By then, its latest status has been
  // published. A busy node never skips ticks, so it keeps measuring how late they arrive.
  constexpr std::uint32_t idle_ticks_min = 6;
  // The longest sleep. It is long enough that the leader's heartbeats wake a follower before its
  // own timer fires.
  constexpr std::uint32_t sleep_ticks_max = 8;
  const bool is_idle = idle_ticks_ >= idle_ticks_min && in_flight_.empty() && held_.empty() &&
                       proposals_.empty() && admin_.empty() && ticks_to_check_ > 0;
  if (!options_.saves_wakeups || !is_idle) return 1;
  return std::min(core_->ticks_until_due(), sleep_ticks_max);
}

// Starts an election at once if a pre-vote comes from a node with a shorter log, and this node also
// misses the leader. The sender cannot win the election, whereas this node can.
//
// This node may already have sent its own pre-vote, which the sender rejected because it still
// followed the leader. This node then tries again only if the two nodes form a quorum. In a larger
// cluster, a node that cannot win could otherwise disrupt every round of a viable candidate.
void Driver::campaign_instead_of(const consensus::Message& pre_vote) {
  const bool may_repeat_pre_vote = core_->role() == consensus::CoreRole::pre_candidate &&
                                   consensus::majority(core_->membership().voters().size()) <= 2;
  const bool follows = core_->role() == consensus::CoreRole::follower && core_->leader();
  if (!options_.saves_wakeups || !(may_repeat_pre_vote || follows) ||
      pre_vote.term <= core_->term())
    return;
  const consensus::ElectionTimer timer = core_->election_timer();
  // The core shortens the timeout below the normal minimum when the link to the leader is lost.
  const bool has_lost_link = timer.timeout < options_.core.election_ticks_min;
  const bool misses_leader =
      may_repeat_pre_vote || has_lost_link || timer.elapsed >= options_.core.election_ticks_min;
  if (!misses_leader || pre_vote.index >= core_->status().last) return;
  // Run the election timer down, which makes the core campaign.
  for (std::uint32_t tick = timer.elapsed; tick < timer.timeout; ++tick) core_.tick();
}

}  // namespace mainstay::replica
