// Raft assumes that a disk never forgets. A VM snapshot or a file-level restore breaks that
// assumption, with two results that this file detects:
//
//   - The rolled-back node lacks entries that the leader remembers it acknowledging.
//   - A majority that includes the rolled-back node elects a leader without some committed entries.
//     That leader may even reuse a term, so equal terms no longer prove that entries are equal.
//
// A single node cannot tell which side is the majority. It therefore records a "conflict" and
// ignores the leader. If that leader stays in office, it has a quorum, and the conflict is
// confirmed.
//
// A "write" is an entry with user data (EntryKind::batch), as opposed to a no-op or a check. A
// "probe" is an append with which the leader searches for the point where the logs match. The
// compare functions return the index of an entry at which the logs differ, or 0. The check
// functions return false if they found a contradiction, and have then handled the message.
#include <algorithm>
#include <utility>

#include "runtime/replication/consensus/core_impl.hpp"

namespace mainstay::consensus {
namespace {

// How many entries the search for the last write examines. An idle cluster appends about one entry
// per minute that holds no write.
constexpr Index write_search_entries_max = 256;

// The value that stands in for the hash of the last write (its "fingerprint") if no write was
// found. Releases before 0.6.0 send 0. A real fingerprint is never 0 or 1, because
// find_last_write() combines it with `| 2`.
constexpr std::uint64_t write_not_found = 1;

// The result of a backward search for the last entry that holds a write. No entry after `index`
// holds one. If found() is false, the entry at `index` may or may not hold a write.
struct LastWrite {
  Index index = 0;
  std::uint64_t fingerprint = write_not_found;

  bool found() const { return fingerprint != write_not_found; }
};

LastWrite find_last_write(const UnstableLog& log, Index up_to) {
  Index index = up_to;
  for (; index > 0 && up_to - index < write_search_entries_max; --index) {
    const std::vector<Entry> entries = log.entries(index, index, 1);
    if (entries.empty()) break;  // The entry is compacted.
    if (entries.front().kind == EntryKind::batch)
      return {index, xxh3_128(entries.front().payload.view())[0] | 2};
  }
  return {index};
}

// Returns true if this node cannot tell whether the leader has its last write (`own`), because one
// of the logs does not reach back far enough. There are two cases:
//
//   - This node's search for its last write ran into compacted entries.
//   - The leader's search found no write, and stopped at `hint_index`, at or after `own`.
bool is_compacted(const LastWrite& own, const UnstableLog& log, const Message& append) {
  if (!own.found()) return own.index > 0 && own.index < log.first();
  return append.hint_term == write_not_found && own.index <= append.hint_index;
}

bool has_same_content(const Entry& a, const Entry& b) {
  return a.kind == b.kind && a.payload.view() == b.payload.view() &&
         (!a.membership || *a.membership == *b.membership);
}

}  // namespace

// --- Leader ---

// Adds a fingerprint of the leader's last write to a probe. If a probe matches, the follower
// accepts all earlier entries without comparing them. The fingerprint lets it check that its last
// write in that range equals the leader's.
void Core::Impl::describe_last_write(Message& probe) const {
  const LastWrite write = find_last_write(log, probe.index);
  probe.hint_index = write.index;
  probe.hint_term = write.fingerprint;
}

// --- Follower: comparing the logs ---

// Checks the term of the leader's entry at `index` against two rules. Every leader has every
// committed entry, and terms never decrease along a log.
Index Core::Impl::compare_term(Index index, Term leaders_term) const {
  if (MUTANT(committed_terms_not_compared)) return 0;
  // Beyond the commit index, the leader's term must not be below that of this node's last committed
  // entry. Up to the commit index, the terms must be equal. For a compacted entry, the leader's
  // term must not be above that of the last compacted entry.
  if (index > commit) return leaders_term < log.term(commit).value_or(0) ? commit : 0;
  if (const auto own = log.term(index)) return *own != leaders_term ? index : 0;
  return leaders_term > log.term(log.first() - 1).value_or(leaders_term) ? index : 0;
}

// Compares this node's last write up to the probed index with the leader's. They differ if they
// have the same index but different fingerprints, or if one log has a write after the other's last
// write.
Index Core::Impl::compare_last_write(const Message& probe) const {
  // In a probe, `hint_index` is the index of the leader's last write, and `hint_term` is the
  // fingerprint of that write. An older release sends no fingerprint.
  if (probe.hint_term == 0 || probe.hint_index > probe.index || !options.compare_payloads ||
      !log.matches(probe.index, probe.log_term) || MUTANT(last_write_not_compared))
    return 0;
  const LastWrite own = find_last_write(log, probe.index);
  const LastWrite leaders{probe.hint_index, probe.hint_term};
  if (own.index == leaders.index)
    return own.found() && leaders.found() && own.fingerprint != leaders.fingerprint ? own.index : 0;
  const LastWrite& later = own.index > leaders.index ? own : leaders;
  return later.found() ? later.index : 0;
}

// Compares the appended entries with this node's log. Returns the index of the first mismatch that
// Raft rules out, which is one at a committed index or between entries of the same term. Returns 0
// if there is none.
Index Core::Impl::compare_entries(const Message& append) const {
  if (append.index >= commit && !log.matches(append.index, append.log_term)) return 0;
  for (const Entry& entry : append.entries) {
    if (entry.index > log.last()) break;
    if (const Index differs = compare_term(entry.index, entry.term)) return differs;
    if (entry.index > commit && !log.matches(entry.index, entry.term)) break;
    if (!options.compare_payloads || MUTANT(entry_content_not_compared)) continue;
    const std::vector<Entry> own = log.entries(entry.index, entry.index, 1);
    if (!own.empty() && !has_same_content(own.front(), entry)) return entry.index;
  }
  return 0;
}

// Compares an append with this node's log, and returns true if nothing contradicts it. Otherwise it
// records a conflict or rejects the append. `may_differ_earlier` is true if the difference was
// found at or before the entry that precedes the appended entries.
bool Core::Impl::check_append(const Message& append) {
  Index differs = compare_term(append.index, append.log_term);
  if (differs == 0) differs = compare_last_write(append);
  const bool may_differ_earlier = differs != 0;
  if (differs == 0) differs = compare_entries(append);
  if (differs == 0) return true;
  // The logs differ at the index `differs`. There are three cases:
  //
  //   1. This node has a write at or after that index, or cannot rule one out. The leader may
  //      lack that write, so the conflict is `missing_writes`.
  //   2. The difference lies before the appended entries, so an earlier write may differ too.
  //      This node rejects the append, and asks for a probe at its own last write.
  //   3. The difference is in the appended entries, and affects no write of this node. The
  //      conflict is `other_entries`.
  const LastWrite write = find_last_write(log, log.last());
  const bool may_be_lost = write.index >= differs || is_compacted(write, log, append);
  if (may_be_lost && !MUTANT(lost_writes_start_over))
    begin_conflict(Conflict::Kind::missing_writes, differs);
  else if (may_differ_earlier)
    refuse_append(append, write.index);  // The next probe shows whether the leader has that write.
  else
    begin_conflict(Conflict::Kind::other_entries, differs);
  return false;
}

// Returns false if the heartbeat reveals a conflict. Its commit index never exceeds the index that
// this node has acknowledged to the leader, so this node must have that entry. If this node has
// applied more entries than the leader has, `heartbeat.index` is the leader's last index.
bool Core::Impl::check_heartbeat(const Message& heartbeat) {
  if (heartbeat.index != 0 && find_last_write(log, commit).index > heartbeat.index) {
    begin_conflict(Conflict::Kind::missing_writes, heartbeat.index + 1);
    return false;
  }
  const std::optional<Term> own = log.term(heartbeat.commit);
  const bool other_term = heartbeat.log_term != 0 && own && *own != heartbeat.log_term;
  if (heartbeat.commit <= log.last() && !other_term) return true;
  if (MUTANT(rolled_back_node_stays)) return false;
  // `heartbeat.commit` names an entry that this node has acknowledged. If that index is above this
  // node's commit index, this node has lost the entry. Otherwise, the leader holds a different
  // entry at a committed index.
  begin_conflict(
      heartbeat.commit > commit ? Conflict::Kind::rolled_back : Conflict::Kind::missing_writes,
      heartbeat.commit);
  return false;
}

// Returns false, and records a conflict, if the term of the offered snapshot contradicts this
// node's log. Any such mismatch counts as missing writes, because the leader has discarded the
// entries that would show whether writes are affected.
bool Core::Impl::check_snapshot(const SnapshotMeta& snapshot) {
  const Index differs = compare_term(snapshot.index, snapshot.term);
  if (differs != 0) begin_conflict(Conflict::Kind::missing_writes, differs);
  return differs == 0;
}

void Core::Impl::snapshot_lacks_writes(const SnapshotMeta& snapshot) {
  if (!pulling || pulling->id != snapshot.id) return;
  pulling.reset();
  offer_pull = false;
  if (leader == pull_source) begin_conflict(Conflict::Kind::missing_writes, commit);
}

// --- Follower: finding out which side is the majority ---

void Core::Impl::begin_conflict(Conflict::Kind kind, Index index) {
  conflict = Conflict{kind, leader, term, index, MUTANT(conflict_confirmed_at_once)};
  conflict_began = now;
  conflict_heartbeats = 0;
  pulling.reset();
  offer_pull = false;
  become_follower(term, NodeId{});
}

// Confirms the conflict if the ignored leader keeps sending heartbeats. A leader without a quorum
// would step down within two election timeouts, so this function waits for three. It requires both
// that this time has passed and that enough heartbeats for it have arrived. A few delayed
// heartbeats from a leader that has already stepped down thus cannot confirm the conflict.
void Core::Impl::watch_conflicting_leader(const Message& message) {
  if (!conflict || message.type != MessageType::heartbeat) return;
  if (conflict->kind == Conflict::Kind::rolled_back)
    conflict->index = std::max(conflict->index, message.commit);
  const std::uint32_t ticks = 3 * options.election_ticks_max;
  ++conflict_heartbeats;
  conflict->confirmed =
      now - conflict_began >= ticks && conflict_heartbeats * options.heartbeat_ticks >= ticks;
}

// Returns true if this node's conflict, if it has one, allows a vote for the candidate. If this
// node's own disk was rolled back, it votes as if it still had the entries that it lost. With any
// other conflict, it refuses to elect the conflicting leader again, until that candidate's log has
// entries from a later term.
bool Core::Impl::conflict_allows_vote(const Message& request) const {
  if (!conflict) return true;
  if (request.term <= conflict->term) return false;
  if (conflict->kind == Conflict::Kind::rolled_back)
    return std::pair{request.log_term, request.index} >= std::pair{conflict->term, conflict->index};
  return request.from != conflict->leader || request.log_term > conflict->term;
}

// Ends an unconfirmed conflict when the commit index advances under a later leader, whose log thus
// agrees with this one. A rolled-back node must first have regained the entries that it lost.
void Core::Impl::note_commit() {
  if (!conflict || conflict->confirmed) return;
  if (conflict->kind != Conflict::Kind::rolled_back || commit >= conflict->index) conflict.reset();
}

}  // namespace mainstay::consensus
