// Implements log replication: proposals, appends, their replies, and the commit index (Raft paper,
// sections 5.3 and 5.4).
//
// An entry passes through these steps:
//
//   1. propose() appends it to the leader's log, and sets `dirty`.
//   2. Because of `dirty`, the next Ready (batch of outputs) calls send_appends().
//   3. A follower accepts it in on_append(), and replies once it is durable.
//   4. on_append_reply() records the reply, and advance_commit() commits it with a quorum.
//
// The leader keeps a Progress for each member. It "probes" a member with single appends until it
// knows where their logs match, and then replicates without waiting. An append without entries is
// either such a probe or a "notice", which only announces the commit index.
//
// Appends and heartbeats also serve other parts of the core. They carry the number of the newest
// read round in `context`, so that each reply confirms the leadership for waiting reads (`rounds`).
// describe_last_write(), check_append() and check_heartbeat() detect a disk that was rolled back to
// an older copy. try_timeout_now() continues a leadership transfer. MUTANT(name) guards a
// deliberate bug for mutation testing, and is false in a normal build.
#include <algorithm>
#include <utility>

#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {

// --- Leader: accepting proposals ---

Result<Index> Core::Impl::propose(std::vector<Entry> entries) {
  if (role != CoreRole::leader)
    return fail(Errc::not_leader, "node " + to_string(options.id) + " is not the leader");
  if (entries.empty())
    return fail(Errc::invalid_argument,
                "cannot append to the log because the request contains no entries");
  if (transfer_target)
    return fail(Errc::busy,
                "leadership is being transferred to node " + to_string(transfer_target));
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.bytes();
  if (uncommitted_bytes > 0 && uncommitted_bytes + bytes > options.uncommitted_bytes_max)
    return fail(Errc::busy, "too much data is waiting to be replicated to a quorum. Retry later");
  const Index first_of_these = log.last() + 1;
  for (Entry& entry : entries) append_own(std::move(entry));
  return first_of_these;
}

// A leader uses each index only once in its term, because it never removes its own entries.
Index Core::Impl::append_own(Entry entry) {
  ASSERT(role == CoreRole::leader);
  entry.index = log.last() + 1;
  entry.term = term;
  const std::size_t bytes = entry.bytes();
  const MembershipPtr membership = entry.membership;
  uncommitted.emplace_back(entry.index, bytes);
  uncommitted_bytes += bytes;
  // `catch_up_bytes` counts the bytes that were sent to a lagging member in this tick, and is
  // limited by `catch_up_bytes_per_tick`. Subtracting the proposed bytes raises the allowance by
  // the growth of the log, so that the member can always gain on the end of the log.
  for (auto& [id, member] : progress) member.catch_up_bytes -= static_cast<std::int64_t>(bytes);
  log.append(std::move(entry));
  if (membership) {
    memberships.append(log.last(), membership);
    sync_progress();
  }
  dirty = true;
  return log.last();
}

// --- Leader: sending ---

// Limits how much is sent to a lagging member per tick. Such a member can acknowledge its whole
// window at once. On a busy host, reading and sending that much in one step delays the heartbeats
// by more than the election timeout.
constexpr std::int64_t catch_up_bytes_per_tick = 2 << 20;

void Core::Impl::tick_catch_up() {
  for (auto& [id, member] : progress)
    if (std::exchange(member.catch_up_bytes, 0) >= catch_up_bytes_per_tick) dirty = true;
}

void Core::Impl::send_appends() {
  dirty = false;
  if (role != CoreRole::leader) return;
  for (auto& [id, member] : progress)
    if (id != options.id) send_appends_to(id, member);
}

// Entries are sent before they are durable on the leader, so that the leader and the followers
// write to their disks in parallel.
void Core::Impl::send_appends_to(NodeId id, Progress& member) {
  while (!member.paused() && member.catch_up_bytes < catch_up_bytes_per_tick) {
    const bool has_entries = member.next() <= log.last();
    // A member in the probe state gets an append even if there are no entries to send. It may be a
    // new member, or its connection may have broken.
    const bool needs_empty_append =
        member.state() == ProgressState::probe || member.commit_sent < commit;
    if (!has_entries && !needs_empty_append) return;
    const Append kind = has_entries                              ? Append::entries
                        : member.state() == ProgressState::probe ? Append::probe
                                                                 : Append::notice;
    if (!send_append(id, member, kind)) return;
  }
}

// Sends one append. Returns false if the member needs compacted entries, and gets a snapshot
// instead.
bool Core::Impl::send_append(NodeId id, Progress& member, Append kind) {
  const bool with_entries = kind == Append::entries;
  const Index previous = member.next() - 1;
  const auto previous_term = log.term(previous);
  std::vector<Entry> entries;
  // Compacted entries are not sent even if they are still in memory, because the member may be
  // unable to apply them after a downgrade.
  if (previous_term && with_entries && member.next() >= log.first() && member.next() <= log.last())
    entries = log.entries(member.next(), log.last(), options.append_bytes_max);
  if (!previous_term || (with_entries && entries.empty())) {
    offer_snapshot(id, member);
    return false;
  }
  member.snapshot_wanted = false;
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.bytes();
  if (previous < commit) member.catch_up_bytes += static_cast<std::int64_t>(bytes);
  Message append = message_to(id, MessageType::append);
  append.index = previous;
  append.log_term = *previous_term;
  append.commit = commit;
  append.context = rounds.newest();
  // An append reuses the field `reject` to mark a "notice", which only announces the commit index
  // and needs no acknowledgement.
  append.reject = kind == Append::notice;
  append.entries = std::move(entries);
  if (member.state() == ProgressState::probe) describe_last_write(append);
  member.commit_sent = commit;
  member.sent(append.entries.empty() ? previous : append.entries.back().index, bytes);
  send(std::move(append));
  return true;
}

void Core::Impl::send_heartbeats() {
  heartbeat_elapsed = 0;
  rounds.forget_quickest();
  for (auto& [id, member] : progress) {
    member.check_for_loss = true;
    if (id != options.id) send_heartbeat(id, member);
  }
}

void Core::Impl::send_heartbeat(NodeId id, const Progress& member) {
  Message heartbeat = message_to(id, MessageType::heartbeat);
  heartbeat.commit = std::min(member.match(), commit);
  if (MUTANT(follower_commit_unclamped)) heartbeat.commit = commit;
  heartbeat.log_term = log.term(heartbeat.commit).value_or(0);
  // The member has applied more entries than this leader's log holds, which suggests that a disk
  // was rolled back. The heartbeat then carries the leader's last index, so that the member can
  // check whether the leader lacks any of its writes.
  if (member.applied > log.last()) heartbeat.index = log.last();
  heartbeat.context = rounds.newest();
  send(std::move(heartbeat));
}

// --- Follower ---

// Raft paper, figure 2, AppendEntries: "Reply false if log doesn't contain an entry at prevLogIndex
// whose term matches prevLogTerm."
void Core::Impl::on_append(const Message& message) {
  hear_leader(message);
  commit_heard = std::max(commit_heard, message.commit);
  if (installing) return;  // The log is about to be replaced. The leader will send again.
  if (!check_append(message)) return;
  // `before_commit` means that the append starts among the entries that this node has already
  // committed. Such an append is acknowledged, but adds no entries.
  const bool before_commit = message.index < commit;
  const bool matches =
      message.index <= log.last() &&
      (log.matches(message.index, message.log_term) || MUTANT(append_without_prev_check));
  if (!before_commit && !matches) {
    // The rejection carries a hint that lets the leader skip whole terms. The hint is this node's
    // last entry whose term is at most `message.log_term`, the term of the entry before the
    // appended ones.
    refuse_append(message, log.last_with_term_at_most(message.index, message.log_term, commit));
    return;
  }
  Message reply = reply_to(message, MessageType::append_reply);
  reply.context = message.context;
  reply.applied = applied_to;
  if (before_commit) {
    // Standard Raft would acknowledge this node's whole commit index, because a leader has all
    // committed entries. After a disk was rolled back, the leader may lack some of them. The reply
    // therefore covers at most the entries in this append.
    reply.index = std::min(commit, message.index + message.entries.size());
  } else {
    accept_entries(message);
    // Acknowledge only the entries that this append proved to match, even if the log holds later
    // entries.
    reply.index = message.index + message.entries.size();
    if (MUTANT(S1_ack_stale_tail)) reply.index = log.last();
  }
  ASSERT(reply.index <= log.last());
  if (message.reject) return;  // An append that only announces the commit index gets no reply.
  if (MUTANT(ack_before_stored))
    send(std::move(reply));
  else
    send_after_stored(std::move(reply));
}

// Raft paper, figure 2: "If an existing entry conflicts with a new one (same index but different
// terms), delete the existing entry and all that follow it. Append any new entries not already in
// the log. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new
// entry)."
void Core::Impl::accept_entries(const Message& message) {
  for (const Entry& entry : message.entries) {
    if (entry.index <= log.last()) {
      if (log.matches(entry.index, entry.term)) continue;
      truncate_log(entry.index);
    }
    log.append(entry);
    if (entry.membership) memberships.append(entry.index, entry.membership);
  }
  const Index proved = message.index + message.entries.size();
  if (MUTANT(truncate_committed_blindly) && proved < log.last()) truncate_log(proved + 1);
  commit_to(std::min(message.commit, proved));
}

void Core::Impl::truncate_log(Index from) {
  ASSERT_MSG(from > commit || MUTANT(truncate_committed_blindly),
             "committed entries are never truncated");
  log.truncate(from);
  persists.truncated(from);
  memberships.truncate(from);
  // The acknowledgements that are waiting for the next disk write belong to an older term. They are
  // dropped, because the entries that they cover may never be written.
  forget_waiting_acks();
}

void Core::Impl::refuse_append(const Message& message, Index hint) {
  Message reply = reply_to(message, MessageType::append_reply);
  reply.reject = true;
  reply.index = message.index;
  reply.hint_index = hint;
  reply.hint_term = log.term(reply.hint_index).value_or(0);
  reply.context = message.context;
  reply.applied = applied_to;
  send(std::move(reply));
}

void Core::Impl::on_heartbeat(const Message& message) {
  hear_leader(message);
  commit_heard = std::max(commit_heard, message.commit);
  if (MUTANT(follower_commit_unclamped)) {
    if (!installing) commit_to(std::min(message.commit, log.last()));
  } else if (!installing) {
    if (!check_heartbeat(message)) return;
    commit_to(message.commit);
  }
  if (MUTANT(S1_ack_stale_tail)) {
    Message stale = reply_to(message, MessageType::append_reply);
    stale.index = log.last();
    send_after_stored(std::move(stale));
  }
  Message reply = reply_to(message, MessageType::heartbeat_reply);
  reply.context = message.context;
  reply.applied = applied_to;
  reply.disk_low = disk_low;
  reply.draining = draining;
  reply.merit = own_merit();
  // In a heartbeat reply, the field `forced` says that this node supports snapshots as streams of
  // rows.
  reply.forced = options.streams_rows;
  send(std::move(reply));
}

// --- Leader: handling replies ---

void Core::Impl::on_append_reply(const Message& message) {
  Progress* member = progress_of(message.from);
  if (role != CoreRole::leader || member == nullptr) return;
  if (!message.reject && message.index > log.last()) {
    ++strangers;  // No member can hold more entries of this term than its leader.
    return;
  }
  member->recently_active = true;
  member->applied = std::max(member->applied, message.applied);
  rounds.confirm(message.from, message.context);
  if (message.reject)
    on_append_rejected(message, *member);
  else
    acknowledged(message.from, *member, message.index);
  deliver_reads();
}

void Core::Impl::on_append_rejected(const Message& message, Progress& member) {
  // The follower's hint names one of its entries. The logs cannot match after the hint's index, or
  // at an entry with a higher term than the hint's. `retry` is the leader's last entry that neither
  // rule excludes.
  const Index retry =
      log.last_with_term_at_most(message.hint_index, message.hint_term, member.match());
  if (member.reject(message.index, retry)) dirty = true;
}

void Core::Impl::acknowledged(NodeId id, Progress& member, Index index) {
  const bool was_paused = member.paused();
  const bool has_advanced = member.acknowledge(index);
  if (has_advanced) advance_commit();
  if (role != CoreRole::leader) return;  // The commit removed this node from the group.
  if (has_advanced || was_paused) dirty = true;
  try_timeout_now(id, member);
}

void Core::Impl::on_heartbeat_reply(const Message& message) {
  Progress* member = progress_of(message.from);
  if (role != CoreRole::leader || member == nullptr) return;
  member->recently_active = true;
  member->applied = std::max(member->applied, message.applied);
  member->disk_low = message.disk_low;
  member->draining = message.draining;
  member->merit = message.merit;
  member->streams_rows = message.forced;
  member->heartbeat_answered();
  rounds.confirm(message.from, message.context);
  const bool check_for_loss = std::exchange(member->check_for_loss, false);
  if (member->match() < log.last()) {
    // The next Ready sends as much as the window allows. If nothing more can be sent, an empty
    // append detects whether the earlier appends were lost. This check runs once per heartbeat
    // interval, and not for the extra heartbeats of read rounds.
    const bool all_sent = member->window_full() || member->next() > log.last();
    if (member->state() == ProgressState::replicate && all_sent && check_for_loss)
      send_append(message.from, *member, Append::probe);
    dirty = true;
  }
  try_timeout_now(message.from, *member);
  deliver_reads();
}

// --- Commit ---

// Raft paper, figure 2, leaders: "If there exists an N such that N > commitIndex, a majority of
// matchIndex[i] >= N, and log[N].term == currentTerm: set commitIndex = N." N is the median of the
// match indexes, and need not be the leader's last index. The leader counts itself only for entries
// that it has stored.
void Core::Impl::advance_commit() {
  if (role != CoreRole::leader) return;
  progress.at(options.id)
      .acknowledge(MUTANT(leader_counts_itself_unstored) ? log.last() : log.stored());
  const Index reached = committed_index(voter_sets(), [this](NodeId id) {
    const Progress* member = progress_of(id);
    return member == nullptr ? 0 : member->match();
  });
  if (reached <= commit) return;
  if (log.term(reached) != term && !MUTANT(S2_commit_old_term)) return;
  if (MUTANT(L1_commit_at_leaders_last) && reached != log.last()) return;
  commit_to(reached);
  while (!uncommitted.empty() && uncommitted.front().first <= commit) {
    uncommitted_bytes -= uncommitted.front().second;
    uncommitted.pop_front();
  }
  dirty = true;
  step_down_if_removed();
}

void Core::Impl::commit_to(Index index) {
  if (index <= commit) return;
  ASSERT_MSG(index <= log.last(), "committed what this log does not hold");
  commit = index;
  memberships.committed(index);
  note_commit();
  // A snapshot download is no longer needed once the log has been committed that far.
  if (pulling && pulling->index <= commit) pulling.reset();
}

bool Core::Impl::committed_in_this_term() const {
  return role == CoreRole::leader && commit >= term_start;
}

Progress* Core::Impl::progress_of(NodeId id) {
  const auto found = progress.find(id);
  return found == progress.end() ? nullptr : &found->second;
}

}  // namespace mainstay::consensus
