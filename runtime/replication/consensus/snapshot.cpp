// Implements snapshot transfer in the Raft core (Ongaro's thesis, chapter 5). The core handles only
// metadata. A transfer has these steps:
//
//   1. The leader offers a snapshot (offer_snapshot()), and repeats the offer until it is answered.
//   2. The follower sets `pulling` and `offer_pull` (on_snapshot()). The next Ready then asks the
//      core's caller to download the data.
//   3. The caller reports the download (snapshot_received()), and the follower sets `installing`.
//   4. One disk write (a Persist) switches the node over. The old log and state stay valid until
//      that write is durable. finish_installing() then replies to the leader.
//
// There are two kinds of snapshot. A snapshot file comes from the leader, and has a fixed index. A
// "row stream" is read directly from the database of the leader or of another follower. Its offer
// names only the oldest acceptable index, and the state that arrives may be newer.
//
// For example, the leader offers index 100 while its commit index (`offered_commit`) is 150. Rows
// that arrive at index 140 are installed at once. Rows at index 160 are set aside (`rows_staged`),
// and are installed only if the next offer has a commit index of at least 160.
#include <algorithm>
#include <string>
#include <vector>

#include "runtime/replication/consensus/core_impl.hpp"
#include "runtime/replication/consensus/row_offer.hpp"

namespace mainstay::consensus {

// --- Leader ---

// Offers a snapshot to a member that needs compacted entries. If no snapshot covers these entries,
// Status::snapshot_wanted asks the caller to create one.
//
// After a restart, the snapshot may be ahead of the leader's `commit`. Offering it is safe, because
// it holds only applied, and thus committed, entries. It is also necessary, because the leader may
// need this member in its quorum to advance `commit` that far again.
void Core::Impl::offer_snapshot(NodeId id, Progress& member) {
  if (options.streams_rows) {
    member.snapshot_wanted = false;
    // A snapshot file is a copy of the whole store, so it is created only for an active member that
    // has reported that it does not support row streams.
    if (!member.streams_rows.has_value() || !member.active()) return;
    if (*member.streams_rows) return offer_rows(id, member);
  }
  const SnapshotMeta snapshot = log.snapshot();
  const bool useful = snapshot.index > member.match() && snapshot.index + 1 >= log.first();
  member.snapshot_wanted = !useful;
  if (!useful) return;
  member.offer(snapshot);
  send_offer(id, member);
}

void Core::Impl::offer_rows(NodeId id, Progress& member) {
  SnapshotMeta rows;
  rows.index = log.first() - 1;
  const std::optional<Term> rows_term = log.term(rows.index);
  if (!rows_term || rows.index <= member.match()) return;  // The log is being compacted right now.
  rows.term = *rows_term;
  // This field is set only to make the message well-formed.
  rows.membership = memberships.current();
  rows.id = std::string{row_stream_prefix} + std::to_string(term) + "-" + std::to_string(now);
  member.offer(rows);
  send_offer(id, member);
}

// Chooses the node that streams the rows. Followers are preferred if their log is known to match
// the leader's. Each failed download moves on to the next follower, and finally to the leader.
NodeId Core::Impl::choose_row_source(NodeId receiver, const Progress& member) const {
  std::vector<NodeId> sources;
  for (const auto& [id, other] : progress) {
    const bool is_current = other.state() == ProgressState::replicate && other.active() &&
                            std::min(other.match(), other.applied) >= member.offered().index;
    const bool is_able = other.streams_rows.value_or(false) && !other.draining && !other.disk_low;
    if (id != options.id && id != receiver && is_current && is_able) sources.push_back(id);
  }
  sources.push_back(options.id);
  return sources[member.failed_pulls % sources.size()];
}

void Core::Impl::send_offer(NodeId id, const Progress& member) {
  Message offer = message_to(id, MessageType::snapshot);
  offer.snapshot = member.offered();
  if (is_row_stream(offer.snapshot.id)) {
    offer.commit = commit;
    // In an offer, the field `hint_index` carries the ID of the node that streams the rows.
    offer.hint_index = choose_row_source(id, member).value;
  }
  send(std::move(offer));
}

// Repeats the open offers, because an offer can be lost and a member can restart during a download.
// A member ignores a repeated offer that it is already downloading.
void Core::Impl::tick_offers() {
  for (auto& [id, member] : progress) {
    if (member.state() != ProgressState::snapshot) continue;
    if (++member.offer_ticks < options.election_ticks_max) continue;
    member.offer_ticks = 0;
    send_offer(id, member);
  }
}

void Core::Impl::on_snapshot_reply(const Message& message) {
  Progress* member = progress_of(message.from);
  if (role != CoreRole::leader || member == nullptr) return;
  member->recently_active = true;
  if (message.reject) {
    ++member->failed_pulls;
    member->snapshot_failed();
  } else if (message.index > log.last()) {
    ++strangers;
  } else {
    member->failed_pulls = 0;
    acknowledged(message.from, *member, message.index);
  }
  dirty = true;
}

// Returns the lowest index that any active member still needs. Inactive members do not prevent
// compaction. They get a snapshot when they return.
Index Core::Impl::needed_from() const {
  Index needed = log.last() + 1;
  for (const auto& [id, member] : progress) {
    if (id == options.id || !member.active()) continue;
    const bool by_snapshot = member.state() == ProgressState::snapshot;
    needed = std::min(needed, (by_snapshot ? member.offered().index : member.match()) + 1);
  }
  return needed;
}

// --- Follower ---

void Core::Impl::on_snapshot(const Message& message) {
  hear_leader(message);
  const SnapshotMeta& snapshot = message.snapshot;
  if (installing || !check_snapshot(snapshot)) return;
  // If this node's log already has the snapshot's last entry, no download is needed.
  if (log.matches(snapshot.index, snapshot.term)) commit_to(snapshot.index);
  if (snapshot.index <= commit) {
    Message reply = reply_to(message, MessageType::snapshot_reply);
    reply.index = snapshot.index;
    send_after_stored(std::move(reply));
    return;
  }
  const bool is_rows = is_row_stream(snapshot.id);
  if (is_rows) offered_commit = message.commit;
  if (is_rows && pulling && is_row_stream(pulling->id)) {
    // This node is already fetching the snapshot as a stream of database rows. That download
    // continues even if the leader changes.
    //
    // `rows_staged` means that the rows have arrived, but were ahead of the leader's commit index.
    // If this offer shows that the leader has caught up, they are installed. Otherwise the leader
    // may be unable to commit that far without this node. The node then reports a failure, and
    // fetches older rows from another source.
    if (rows_staged) snapshot_received(SnapshotMeta{*pulling}, pulling->index <= offered_commit);
    return;
  }
  if (pulling && pulling->id == snapshot.id && pull_source == message.from) return;
  pulling = snapshot;
  pull_source = message.from;
  pull_from = is_rows ? NodeId{message.hint_index} : message.from;
  rows_staged = false;
  offer_pull = true;
  if (MUTANT(snapshot_reported_before_staged)) snapshot_received(snapshot, true);
}

void Core::Impl::snapshot_received(const SnapshotMeta& snapshot, bool ok) {
  if (!pulling || pulling->id != snapshot.id) return;
  const bool is_rows = is_row_stream(snapshot.id);
  if (!is_rows && pulling->index != snapshot.index) return;
  // The received rows are ahead of the offered commit index, so wait for the next offer. Their
  // source may have followed a later leader than this node's. Acknowledging them could claim
  // entries that this node's leader does not have.
  if (is_rows && ok && snapshot.index > offered_commit) {
    pulling = snapshot;
    rows_staged = true;
    return;
  }
  ok = ok && snapshot.term <= term;
  const NodeId source = pull_source;
  pulling.reset();
  offer_pull = false;
  // The log may have caught up through appends during the download.
  if (ok && log.matches(snapshot.index, snapshot.term)) commit_to(snapshot.index);
  if (ok && snapshot.index > commit) {
    begin_installing(snapshot);
    return;
  }
  if (!leader || leader == options.id) return;
  Message reply = message_to(leader, MessageType::snapshot_reply);
  reply.to_incarnation = leader_incarnation;
  reply.reject = !ok;
  reply.index = ok ? commit : 0;
  // A failure is reported only to the leader that made the offer.
  if (ok || leader == source) send_after_stored(std::move(reply));
}

// Starts to replace this node's log and state with a downloaded snapshot. The next Ready asks the
// caller for the disk write that makes the switch. Until that write is durable, the node ignores
// appends and applies nothing.
void Core::Impl::begin_installing(const SnapshotMeta& snapshot) {
  ASSERT(role != CoreRole::leader && !installing && snapshot.index > commit);
  // A node must not campaign while it installs a snapshot.
  if (role != CoreRole::follower) become_follower(term, NodeId{});
  installing = snapshot;
  install_unhanded = true;
  forget_waiting_acks();  // They acknowledge entries that will never be written.
}

void Core::Impl::finish_installing(const SnapshotMeta& snapshot) {
  ASSERT(installing && installing->id == snapshot.id && snapshot.index > commit);
  installing.reset();
  log.restart_after(snapshot.index, snapshot.term);
  memberships.restart_after(snapshot.index, snapshot.membership);
  commit = emitted = applied_to = snapshot.index;
  note_commit();
  applying.clear();
  applying_bytes = 0;
  if (!leader) return;
  Message reply = message_to(leader, MessageType::snapshot_reply);
  reply.to_incarnation = leader_incarnation;
  reply.index = snapshot.index;
  send_after_stored(std::move(reply));
}

}  // namespace mainstay::consensus
