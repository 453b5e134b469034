// Implements Raft elections, with randomized timers, pre-vote, voting, check-quorum and role
// changes. See Ongaro's thesis, section 9.6 for pre-vote and section 6.2 for check-quorum.
//
// An election has these steps:
//
//   1. The timer expires in tick_election(), and campaign() requests pre-votes.
//   2. With a quorum of pre-votes, start_candidacy() raises the term and requests real votes.
//   3. With a quorum of votes, become_leader() appends a no-op entry.
//
// check_election() counts the votes in steps 2 and 3. A node that loses becomes a follower again.
//
// There are two shortcuts. A follower whose connection to the leader closes makes up to three
// "quick" campaigns, with a timeout of only a few ticks. `quick_campaigns` counts the remaining
// ones, and `timer_is_quick` is set while such a timeout runs. A "forced" election, which a
// leadership transfer orders, skips the pre-vote and is allowed although the leader is alive.
//
// The state is declared in core_impl.hpp. `persists` holds the disk writes that are not durable
// yet, and `handed` is the term and vote last given to the disk. `pulling` and `installing` are set
// while a snapshot is downloaded and installed. `conflict` is set if a leader's log contradicts
// this node's. MUTANT(name) guards a deliberate bug for mutation testing, and is false in a normal
// build.
#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

// --- Timers ---

void Core::Impl::tick_election() {
  ++election_elapsed;
  if (election_elapsed < election_timeout + election_patience()) return;
  if (!may_campaign()) {
    forget_leader();
    if (!may_be_voter() || quarantined) reset_election_timer();
    return;  // If only a pending disk write prevents the campaign, the next tick tries again.
  }
  campaign(false);
}

// Returns the extra ticks that this node waits before it campaigns. A node that is known to lack
// committed entries cannot win, so it lets the others go first. A draining node waits for several
// election timeouts.
std::uint32_t Core::Impl::election_patience() const {
  if (draining) return 3 * options.election_ticks_max;
  if (!behind()) return 0;
  return timer_is_quick ? 3 : options.election_ticks_min / 2;
}

void Core::Impl::reset_election_timer() {
  election_elapsed = 0;
  timer_is_quick = false;
  election_timeout = static_cast<std::uint32_t>(
      random.between(options.election_ticks_min, options.election_ticks_max));
}

// Sets a very short election timeout, because the leader's process has probably died. The other
// followers notice this at the same time, so the timeout is random to make one of them go first.
void Core::Impl::campaign_soon() {
  election_elapsed = 0;
  timer_is_quick = true;
  election_timeout = static_cast<std::uint32_t>(random.between(1, 3));
}

// Returns true if this node would be a poor leader, because it lacks committed entries, is
// receiving a snapshot or has a slow disk.
bool Core::Impl::behind() const {
  const bool disk_is_slow = persists.oldest_age(now) > options.heartbeat_ticks;
  return commit_heard > log.last() || pulling || installing || disk_is_slow;
}

// A node may campaign only if its whole log and its hard state are durable, and no snapshot is
// partly installed.
bool Core::Impl::nothing_unstored() const {
  return log.all_stored() && persists.empty() && !installing && handed == HardState{term, vote};
}

bool Core::Impl::may_campaign() const {
  if (role == CoreRole::leader || quarantined || !may_be_voter()) return false;
  if (MUTANT(priority_blocks_election) && options.priority == 0) return false;
  // A node must not lead if it has lost acknowledged entries, or if a quorum is known to contradict
  // its log (rollback.cpp).
  if (conflict && (conflict->confirmed || conflict->kind == Conflict::Kind::rolled_back))
    return false;
  return nothing_unstored() || MUTANT(S6_campaign_with_unstored);
}

void Core::Impl::report_unreachable(NodeId peer) {
  if (Progress* member = progress_of(peer)) {
    member->unreachable();
    dirty = true;
  }
  if (role != CoreRole::follower || peer != leader || draining) return;
  // The leader no longer counts as alive, so this node may grant votes to others.
  leader_silence = options.election_ticks_min;
  quick_campaigns = 3;
  campaign_soon();
}

// --- Campaigning ---

// Raft paper 5.2: "To begin an election, a follower increments its current term and transitions to
// candidate state." Unless the election is forced, a pre-vote first checks whether the node could
// win. This keeps a partitioned node from returning with a higher term that deposes a working
// leader.
void Core::Impl::campaign(bool forced) {
  ASSERT(role != CoreRole::leader);
  ASSERT_MSG(nothing_unstored() || MUTANT(S6_campaign_with_unstored),
             "campaigns only with everything of the log stored");
  if (forced) {
    start_candidacy(true);
    return;
  }
  forget_leader();
  role = CoreRole::pre_candidate;
  if (quick_campaigns > 0) {
    --quick_campaigns;
    campaign_soon();
    election_timeout += 2;  // Allow one round trip for the replies.
  } else {
    reset_election_timer();
  }
  votes.clear();
  votes[options.id] = true;
  request_votes(MessageType::pre_vote, term + 1, false);
  check_election();
}

void Core::Impl::start_candidacy(bool forced) {
  forget_leader();
  role = CoreRole::candidate;
  ++term;
  vote = options.id;
  campaign_is_forced = forced;
  reset_election_timer();
  votes.clear();  // The node's own vote counts only once it is durable (see own_vote_stored()).
  request_votes(MessageType::vote, term, forced);
}

void Core::Impl::request_votes(MessageType type, Term campaign_term, bool forced) {
  for (const Member& member : memberships.current().members) {
    if (member.id == options.id || member.role != MemberRole::voter) continue;
    Message request = message_to(member.id, type);
    request.term = campaign_term;
    request.index = log.last();
    request.log_term = log.last_term();
    request.forced = forced;
    // A candidate requests real votes only after its own vote is durable. Otherwise it could, after
    // a crash, request votes again in the same term with a different log.
    if (type == MessageType::vote && !MUTANT(S6_campaign_with_unstored))
      send_after_stored(std::move(request));
    else
      send(std::move(request));
  }
}

void Core::Impl::own_vote_stored(const HardState& durable) {
  if (role != CoreRole::candidate || durable.term != term || durable.vote != options.id) return;
  votes[options.id] = true;
  check_election();
}

void Core::Impl::check_election() {
  const VoteResult result = tally(voter_sets(), votes);
  if (result == VoteResult::won) {
    if (role == CoreRole::pre_candidate)
      start_candidacy(false);
    else
      become_leader();
  } else if (result == VoteResult::lost) {
    // A "quick" pre-vote runs with a timeout of only a few ticks, after the connection to the
    // leader has closed. If this node loses it, the node keeps that short timeout and retries soon.
    // become_follower() would otherwise reset the timeout.
    const bool again_soon = role == CoreRole::pre_candidate && timer_is_quick;
    const auto timeout = election_timeout;
    become_follower(term, NodeId{});
    if (again_soon) {
      timer_is_quick = true;
      election_timeout = timeout;
    }
  }
}

void Core::Impl::on_vote_reply(const Message& message) {
  if (role != CoreRole::candidate || message.term != term) return;
  votes.emplace(message.from, !message.reject);
  check_election();
}

// Counts a reply to this node's pre-vote. A granted pre-vote carries the term that this node asked
// for (term + 1). A rejection carries the voter's real term. If that term was higher than this
// node's, step() has already adopted it.
void Core::Impl::on_pre_vote_reply(const Message& message) {
  if (role != CoreRole::pre_candidate) return;
  if (!message.reject && message.term != term + 1) return;
  votes.emplace(message.from, !message.reject);
  check_election();
}

// --- Voting ---

// Returns true if this node must reject candidates because a leader is alive. This lasts for the
// minimum election timeout after the leader's last message, and not until this node's own random
// timeout ends.
bool Core::Impl::leader_is_fresh() const {
  if (role == CoreRole::leader) return true;
  return leader && leader_silence < options.election_ticks_min;
}

// Raft paper, figure 2, RequestVote: "If votedFor is null or candidateId, and candidate's log is at
// least as up-to-date as receiver's log, grant vote." Section 5.2: "each server will vote for at
// most one candidate in a given term".
void Core::Impl::on_vote(const Message& message) {
  bool free_to_vote = vote == message.from || (!vote && !leader);
  if (MUTANT(S3_transfer_second_vote) && message.forced) free_to_vote = true;
  bool up_to_date = log.not_ahead_of(message.index, message.log_term);
  // A snapshot that is being installed counts as part of this node's log.
  if (installing && !MUTANT(S6_campaign_with_unstored))
    up_to_date = up_to_date && std::pair{message.log_term, message.index} >=
                                   std::pair{installing->term, installing->index};
  if (MUTANT(vote_ignores_log_order)) up_to_date = true;
  Message reply = reply_to(message, MessageType::vote_reply);
  reply.reject = !free_to_vote || !up_to_date || quarantined || !conflict_allows_vote(message);
  if (reply.reject) {
    send(std::move(reply));
    return;
  }
  if (role != CoreRole::follower) become_follower(term, NodeId{});
  vote = message.from;
  reset_election_timer();
  if (MUTANT(skip_vote_persist))
    send(std::move(reply));
  else
    send_after_stored(std::move(reply));
}

void Core::Impl::on_pre_vote(const Message& message) {
  bool up_to_date = log.not_ahead_of(message.index, message.log_term);
  if (installing)
    up_to_date = up_to_date && std::pair{message.log_term, message.index} >=
                                   std::pair{installing->term, installing->index};
  if (MUTANT(vote_ignores_log_order)) up_to_date = true;
  const bool granted = message.term > term && up_to_date && !quarantined && !leader_is_fresh() &&
                       conflict_allows_vote(message);
  Message reply = reply_to(message, MessageType::pre_vote_reply);
  reply.reject = !granted;
  reply.term = granted ? message.term : term;
  if (!granted && MUTANT(L2_prevote_reply_echoes_term)) reply.term = message.term - 1;
  send(std::move(reply));
  if (granted) yield_to_rival(message);
}

// Avoids a split vote when two nodes notice the loss of the leader and start a pre-vote at the same
// time. The node with the shorter log yields. If the logs are equal, the node with the lower ID
// yields.
void Core::Impl::yield_to_rival(const Message& message) {
  if (role != CoreRole::pre_candidate) return;
  const bool same_log = message.index == log.last() && message.log_term == log.last_term();
  if (same_log && message.from < options.id) return;
  const bool quick = quick_campaigns > 0;
  become_follower(term, NodeId{});
  if (!quick) return;
  campaign_soon();
  election_timeout += 4;  // The other node's election takes two round trips and one disk write.
}

// --- Terms ---

// Raft paper, figure 2: "If RPC request or response contains term T > currentTerm: set currentTerm
// = T, convert to follower." There are two exceptions. Pre-votes carry a term that does not exist
// yet, and vote requests are ignored while a leader is alive (thesis section 4.2.3). Returns false
// if the message must be dropped.
bool Core::Impl::accept_higher_term(const Message& message) {
  if (message.type == MessageType::pre_vote) return true;
  if (message.type == MessageType::pre_vote_reply && !message.reject) return true;
  if (message.type == MessageType::vote && !message.forced && leader_is_fresh()) return false;
  become_follower(message.term, NodeId{});
  return true;
}

// Raft paper 5.1: "If a server receives a request with a stale term number, it rejects the
// request." The rejection carries this node's term, so that a stale leader or candidate learns of
// it.
void Core::Impl::answer_lower_term(const Message& message) {
  switch (message.type) {
    case MessageType::append:
    case MessageType::heartbeat:
    case MessageType::snapshot: {
      Message reply = reply_to(message, MessageType::append_reply);
      reply.reject = true;
      send(std::move(reply));
      break;
    }
    case MessageType::vote: {
      Message reply = reply_to(message, MessageType::vote_reply);
      reply.reject = true;
      send(std::move(reply));
      break;
    }
    case MessageType::pre_vote:
      on_pre_vote(message);
      break;
    case MessageType::read_index: {
      Message reply = reply_to(message, MessageType::read_index_reply);
      reply.context = message.context;
      reply.reject = true;
      send(std::move(reply));
      break;
    }
    default:
      break;  // Replies to requests from an older term are ignored.
  }
}

// --- Roles ---

void Core::Impl::become_follower(Term new_term, NodeId new_leader) {
  ASSERT(new_term >= term);
  if (role == CoreRole::leader) leave_leadership();
  if (new_term != term) {
    term = new_term;
    vote = NodeId{};
  }
  if (leader != new_leader || new_leader == NodeId{}) forget_leader();
  role = CoreRole::follower;
  leader = new_leader;
  votes.clear();
  reset_election_timer();
}

void Core::Impl::forget_leader() {
  refuse_forwarded_reads();
  leader = NodeId{};
}

// Returns true if the message comes from a second leader of the current term. That can happen if a
// voter's disk was rolled back and it voted twice. In step(), a follower then keeps the leader that
// it has, and a leader steps down, so that an election in a later term decides.
bool Core::Impl::is_from_second_leader(const Message& message) const {
  const bool only_leaders_send =
      message.type == MessageType::append || message.type == MessageType::heartbeat ||
      message.type == MessageType::snapshot || message.type == MessageType::timeout_now;
  return only_leaders_send && leader && leader != message.from;
}

// Handles the common part of every message that only the leader of this term sends.
// REQUIRES: !is_from_second_leader(message).
void Core::Impl::hear_leader(const Message& message) {
  if (role != CoreRole::follower || leader != message.from) {
    become_follower(term, message.from);
    // `read_floor` remembers the commit index at which this node began to follow this leader. If
    // the leader later reports a lower index for a linearizable read, it has lost committed
    // entries, and the read is rejected.
    read_floor = commit;
  }
  leader_incarnation = message.from_incarnation;
  leader_silence = 0;
  election_elapsed = 0;
  quick_campaigns = 0;
  if (timer_is_quick) reset_election_timer();
}

// The leader appends a no-op entry before its first heartbeat. It learns which entries are
// committed only by committing that entry (thesis section 6.4).
void Core::Impl::become_leader() {
  ASSERT(role == CoreRole::candidate);
  role = CoreRole::leader;
  leader = options.id;
  leader_incarnation = options.incarnation;
  heartbeat_elapsed = 0;
  quorum_elapsed = 0;
  quick_campaigns = 0;
  // Delays automatic leadership transfers until the other members have reported whether they are
  // draining or low on disk space.
  handover_rest = options.election_ticks_max;
  handovers_failed = 0;
  pulling.reset();  // A leader never installs a snapshot.
  offer_pull = false;
  term_start = log.last() + 1;
  sync_progress();
  progress.at(options.id).acknowledge(log.stored());
  if (MUTANT(S2_commit_old_term)) {
    // This is a planted bug for mutation testing, which a normal build omits. The leader appends no
    // no-op entry, and advance_commit() commits entries of earlier terms by counting replicas. A
    // later leader could overwrite such entries (Raft paper, figure 8).
    term_start = log.last();
    return;
  }
  Entry noop;
  noop.kind = EntryKind::noop;
  append_own(std::move(noop));
}

void Core::Impl::leave_leadership() {
  refuse_reads();
  progress.clear();
  uncommitted.clear();
  uncommitted_bytes = 0;
  transfer_target = NodeId{};
  term_start = 0;
}

// A leader steps down if it has not heard from a quorum within one election timeout, because
// another leader may have been elected (thesis section 6.2).
void Core::Impl::check_quorum() {
  if (++quorum_elapsed < options.election_ticks_min) return;
  quorum_elapsed = 0;
  const bool heard = has_quorum(voter_sets(), [this](NodeId id) {
    const Progress* member = progress_of(id);
    return id == options.id || (member != nullptr && member->recently_active);
  });
  for (auto& [id, member] : progress)
    member.silent_checks =
        std::exchange(member.recently_active, false) ? 0 : member.silent_checks + 1;
  if (!heard && !MUTANT(no_check_quorum)) become_follower(term, NodeId{});
}

}  // namespace mainstay::consensus
