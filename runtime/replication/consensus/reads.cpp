// Implements ReadIndex for linearizable reads (Ongaro's thesis, section 6.4). The leader confirms
// with one round of heartbeats that it is still the leader. Followers request the read index from
// the leader. See docs/design.md.
//
// On the leader, `rounds` (ReadRounds) queues the reads and tracks which voters have confirmed each
// round. On a follower, `forwarded_reads` holds the reads that await the leader's reply. Results go
// to `read_states` as {context, index}, where `context` is the caller's ID for the read, and the
// index 0 rejects the read. MUTANT(name) guards a deliberate bug for mutation testing, and is false
// in a normal build.
#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

void Core::Impl::read_index(std::uint64_t context) {
  if (role == CoreRole::leader) {
    if (!rounds.queue({options.id, options.incarnation, context}))
      read_states.push_back({context, 0});
    return;
  }
  if (!leader || forwarded_reads.size() >= options.pending_reads_max) {
    read_states.push_back({context, 0});
    return;
  }
  forwarded_reads.insert(context);
  Message question = message_to(leader, MessageType::read_index);
  question.to_incarnation = leader_incarnation;
  question.context = context;
  send(std::move(question));
}

// Handles a follower's request for a read index. The request itself shows that the follower was
// still in this term after its reads arrived. If the leader and that follower form a quorum, as
// they do with three voters, no later leader can have been elected before those reads. The leader
// then replies at once, without a round of heartbeats. This holds only for the reads in this
// request.
void Core::Impl::on_read_index(const Message& message) {
  const ReadRequest request{message.from, message.from_incarnation, message.context};
  if (MUTANT(question_vouches_for_others)) {
    rounds.confirm(message.from, rounds.newest());
    deliver_reads();
  }
  // This node and the requesting follower both count as confirmations of the leadership.
  const auto votes = [&](NodeId id) { return id == options.id || id == message.from; };
  if (committed_in_this_term() && has_quorum(voter_sets(), votes))
    return answer_read(request, commit);
  if (role == CoreRole::leader && rounds.queue(request)) return;
  Message reply = reply_to(message, MessageType::read_index_reply);
  reply.context = message.context;
  reply.reject = true;
  send(std::move(reply));
}

void Core::Impl::on_read_index_reply(const Message& message) {
  if (forwarded_reads.erase(message.context) == 0) return;
  // `read_floor` is this node's commit index from when it began to follow this leader. A leader
  // that reports less has lost committed entries, so the read is rejected.
  const bool refused = message.reject || message.index < read_floor;
  read_states.push_back({message.context, refused ? 0 : message.index});
}

// Reads wait until the leader has committed an entry of its own term, because only then does it
// know which entries are committed.
bool Core::Impl::can_begin_read_round() const {
  if (role != CoreRole::leader || !rounds.may_begin()) return false;
  return committed_in_this_term() || MUTANT(read_before_own_term_commit);
}

void Core::Impl::begin_read_round() {
  if (!can_begin_read_round()) return;
  rounds.begin(commit, options.id);
  // If the quorum that confirmed the previous round (`quickest`) is still a quorum, only it is
  // asked.
  const auto is_quick = [this](NodeId id) { return rounds.quickest().contains(id); };
  const bool asks_all = !has_quorum(voter_sets(), is_quick);
  for (const auto& [id, member] : progress)
    if (id != options.id && is_voter(id) && (asks_all || is_quick(id))) send_heartbeat(id, member);
  deliver_reads();
}

// A round first contacts only the quorum that confirmed the previous round. If it is still open at
// the next tick, one of these voters may have failed, so the other voters are contacted too.
void Core::Impl::tick_reads() {
  if (!rounds.under_way() || rounds.quickest().empty()) return;
  for (const auto& [id, member] : progress)
    if (is_voter(id) && !rounds.quickest().contains(id)) send_heartbeat(id, member);
  rounds.forget_quickest();
}

void Core::Impl::deliver_reads() {
  if (role != CoreRole::leader) return;
  for (const ReadRound& round : rounds.take_confirmed(voter_sets()))
    for (const ReadRequest& request : round.requests) answer_read(request, round.index);
}

// An index of 0 rejects the read.
void Core::Impl::answer_read(const ReadRequest& request, Index index) {
  if (request.from == options.id) {
    read_states.push_back({request.context, index});
    return;
  }
  Message reply = message_to(request.from, MessageType::read_index_reply);
  reply.to_incarnation = request.from_incarnation;
  reply.context = request.context;
  reply.index = index;
  reply.reject = index == 0;
  send(std::move(reply));
}

void Core::Impl::refuse_reads() {
  for (const ReadRequest& request : rounds.take_all()) answer_read(request, 0);
}

void Core::Impl::refuse_forwarded_reads() {
  for (std::uint64_t context : forwarded_reads) read_states.push_back({context, 0});
  forwarded_reads.clear();
}

}  // namespace mainstay::consensus
