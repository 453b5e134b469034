// Declares the private state and functions of the Raft core, which the source files below share.
// State with its own invariants has its own class (the log, pending writes, memberships, follower
// progress and read rounds). Impl itself holds Raft's basic variables and the queues for the next
// Ready.
//
//   core.cpp         the public methods, step(), tick(), take_ready(), stored()
//   election.cpp     timers, pre-vote, votes, role changes, check-quorum
//   replication.cpp  proposals, appends and their replies, commit
//   reads.cpp        ReadIndex
//   membership.cpp   membership changes, promotion of learners, checks of a sender's identity
//   transfer.cpp     leadership transfer on request, when draining or quarantined, and when the
//                    disk is stalled or nearly full
//   preference.cpp   moving leadership to a voter that reaches more voters or has a higher
//                    priority
//   snapshot.cpp     offering and installing snapshots
//   rollback.cpp     detecting that a node's disk was rolled back to an older copy
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "runtime/base/assert.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/consensus/membership_history.hpp"
#include "runtime/replication/consensus/persist_queue.hpp"
#include "runtime/replication/consensus/progress.hpp"
#include "runtime/replication/consensus/quorum.hpp"
#include "runtime/replication/consensus/read_rounds.hpp"
#include "runtime/replication/consensus/unstable_log.hpp"

namespace mainstay::consensus {

// How fit a voter is to lead, from worst to best. A draining leader or one with little disk space
// transfers the leadership only to a fitter voter, so the leadership cannot move in a cycle.
enum class Fitness : std::uint8_t { draining, short_of_space, fit };
inline Fitness fitness_of(bool draining, bool disk_low) {
  if (draining) return Fitness::draining;
  return disk_low ? Fitness::short_of_space : Fitness::fit;
}

// Returns the sort key of a voter's Merit. The number of voters that it can reach counts first, and
// its configured priority second. All nodes use this one order, so the leadership cannot move in a
// cycle.
inline std::pair<std::uint8_t, std::uint8_t> rank_of(const Merit& merit) {
  return {MUTANT(preference_ignores_reach) ? std::uint8_t{0} : merit.reach, merit.priority};
}

struct Core::Impl {
  Impl(const CoreOptions& core_options, const InitialState& initial, const LogReader& reader,
       Random& source);

  // --- core.cpp ---
  void tick();
  void step(Message message);
  void dispatch(const Message& message);
  void stored(const PersistMark& mark);
  void applied(Index index);
  bool has_ready() const;
  Ready take_ready();
  Persist take_persist();
  // Moves the messages in `waiting` to the Ready, or holds them for an earlier disk write.
  void route_waiting(Ready& ready);
  std::vector<Entry> take_committed();
  // Returns true if the next Ready can carry committed entries.
  bool can_apply() const;
  // Returns true if the next Ready needs a disk write.
  bool must_persist() const;
  Status status() const;
  // Creates a message to a member, addressed to its current incarnation.
  Message message_to(NodeId to, MessageType type) const;
  Message reply_to(const Message& request, MessageType type) const;
  void send(Message message);  // Sends the message with the next Ready.
  // Sends the message once all state changes so far are durable.
  void send_after_stored(Message message);
  // Drops the append replies in `waiting`, because their entries are about to be replaced.
  void forget_waiting_acks();

  // --- election.cpp ---
  void tick_election();
  // A `forced` election is ordered by a leadership transfer. It skips the pre-vote, and the voters
  // take part although their leader is alive.
  void campaign(bool forced);
  void start_candidacy(bool forced);
  void request_votes(MessageType type, Term campaign_term, bool forced);
  // Counts the votes, and moves on to the next role if the election is won or lost.
  void check_election();
  bool may_campaign() const;
  // Returns true if the whole log, the term and the vote are durable.
  bool nothing_unstored() const;
  // Returns true if this node lacks committed entries or has a slow disk.
  bool behind() const;
  void reset_election_timer();
  // Returns the extra ticks that this node waits before it campaigns.
  std::uint32_t election_patience() const;
  // Sets an election timeout of only a few ticks.
  void campaign_soon();
  void become_follower(Term new_term, NodeId new_leader);
  void become_leader();
  void leave_leadership();
  void forget_leader();
  bool is_from_second_leader(const Message& message) const;
  // Records that the sender leads this term, and restarts the election timer.
  void hear_leader(const Message& message);
  // Returns true if this node is the leader, or heard from a leader within the minimum election
  // timeout.
  bool leader_is_fresh() const;
  // Adopts the message's higher term where Raft requires it. Returns false if the message must be
  // dropped.
  bool accept_higher_term(const Message& message);
  void answer_lower_term(const Message& message);
  void on_vote(const Message& message);
  void on_pre_vote(const Message& message);
  void on_vote_reply(const Message& message);
  void on_pre_vote_reply(const Message& message);
  // Abandons this node's pre-vote in favor of a better candidate.
  void yield_to_rival(const Message& message);
  // Counts a candidate's vote for itself, once that vote is durable.
  void own_vote_stored(const HardState& durable);
  // Makes a leader step down if it has not heard from a quorum for an election timeout.
  void check_quorum();
  void report_unreachable(NodeId peer);

  // --- replication.cpp ---
  Result<Index> propose(std::vector<Entry> entries);
  // Appends an entry to the leader's own log, and returns its index.
  Index append_own(Entry entry);
  void send_appends();
  // Resets the per-tick limit on the bytes that are sent to each lagging member.
  void tick_catch_up();
  void send_appends_to(NodeId id, Progress& progress);
  // The purpose of an append message. A `probe` has no entries, and checks whether the logs match.
  // A `notice` has no entries, and only announces the commit index.
  enum class Append : std::uint8_t { entries, probe, notice };
  bool send_append(NodeId id, Progress& member, Append kind);
  void send_heartbeats();
  void send_heartbeat(NodeId id, const Progress& progress);
  void on_append(const Message& message);
  void accept_entries(const Message& message);
  void truncate_log(Index from);
  void refuse_append(const Message& message, Index hint);
  void on_append_reply(const Message& message);
  void on_append_rejected(const Message& message, Progress& progress);
  void on_heartbeat(const Message& message);
  void on_heartbeat_reply(const Message& message);
  // Records that a member has stored the leader's entries up to `index`.
  void acknowledged(NodeId id, Progress& progress, Index index);
  // On a leader, commits the entries that a quorum has stored.
  void advance_commit();
  void commit_to(Index index);
  bool committed_in_this_term() const;
  Progress* progress_of(NodeId id);

  // --- reads.cpp ---
  void read_index(std::uint64_t context);
  void on_read_index(const Message& message);
  void on_read_index_reply(const Message& message);
  bool can_begin_read_round() const;
  void begin_read_round();
  // Contacts the remaining voters if a read round is still unconfirmed.
  void tick_reads();
  // Answers the reads whose round of heartbeats a quorum has confirmed.
  void deliver_reads();
  void answer_read(const ReadRequest& request, Index index);
  void refuse_reads();
  void refuse_forwarded_reads();

  // --- membership.cpp ---
  bool is_addressed_to_us(const Message& message) const;
  bool sender_is_known(const Message& message) const;
  // Returns true if an unknown sender may belong to a membership that this node has not received
  // yet.
  bool sender_may_be_newer(const Message& message) const;
  VoterSets voter_sets() const;
  bool is_voter(NodeId id) const;
  // Returns true if this node is a voter, or would be one again if uncommitted changes were
  // truncated.
  bool may_be_voter() const;
  Result<Index> propose_membership(Membership next);
  Result<void> may_change_membership() const;
  // Adds and removes items of `progress`, so that it matches the current membership.
  void sync_progress();
  void tick_promotion();
  void step_down_if_removed();

  // --- transfer.cpp ---
  Result<void> transfer(NodeId to);
  // Aborts a transfer that takes too long.
  void tick_transfer();
  // Gives up the leadership if this node should not lead.
  void tick_handover();
  // Returns true if the leader's disk has stalled for so long that another node should lead.
  bool tick_disk_stall();
  // Tells the target of the transfer to campaign, if it has the whole log.
  void try_timeout_now(NodeId id, const Progress& progress);
  void on_timeout_now(const Message& message);
  enum class Ranking : std::uint8_t { by_log, by_merit };
  // Returns the best active voter whose fitness is at least `least`. With `must_be_near`, the voter
  // must be close to the end of the log.
  NodeId best_successor(Fitness least = Fitness::draining, bool must_be_near = false,
                        Ranking ranking = Ranking::by_log) const;
  // Starts a transfer to the best successor. Returns true if a transfer is in progress afterwards.
  bool hand_over(Fitness least, bool must_be_near = false);
  bool majority_disk_low() const;

  // --- preference.cpp ---
  Merit own_merit() const;
  // Returns true if any member has a zone or a priority other than the default.
  bool has_labelled_member() const;
  void tick_preference();
  bool may_be_preferred(NodeId id, const Progress& member) const;
  bool is_ready_to_lead(const Progress& member) const;

  // --- snapshot.cpp ---
  void offer_snapshot(NodeId id, Progress& progress);
  // Offers a snapshot that is sent as a stream of database rows instead of a file.
  void offer_rows(NodeId id, Progress& member);
  NodeId choose_row_source(NodeId receiver, const Progress& member) const;
  void send_offer(NodeId id, const Progress& member);
  // Repeats the snapshot offers that are still open.
  void tick_offers();
  void on_snapshot(const Message& message);
  void on_snapshot_reply(const Message& message);
  void snapshot_received(const SnapshotMeta& snapshot, bool ok);
  void begin_installing(const SnapshotMeta& snapshot);
  void finish_installing(const SnapshotMeta& snapshot);
  Index needed_from() const;

  // --- rollback.cpp ---
  void describe_last_write(Message& probe) const;
  // These three functions return false if the message contradicts this node's log. In that case
  // they have already handled the message.
  bool check_append(const Message& append);
  bool check_heartbeat(const Message& heartbeat);
  bool check_snapshot(const SnapshotMeta& snapshot);
  // These three functions return the index of an entry at which the logs differ, or 0.
  Index compare_term(Index index, Term leaders_term) const;
  Index compare_last_write(const Message& probe) const;
  Index compare_entries(const Message& append) const;
  void snapshot_lacks_writes(const SnapshotMeta& snapshot);
  // Records that the leader's log contradicts this node's log, and stops following that leader.
  void begin_conflict(Conflict::Kind kind, Index index);
  // Confirms the conflict if the ignored leader keeps sending heartbeats.
  void watch_conflicting_leader(const Message& message);
  bool conflict_allows_vote(const Message& request) const;
  // Called when `commit` has advanced. It ends a conflict that has thereby been resolved.
  void note_commit();

  // --- Constant after construction ---
  const CoreOptions options;
  Random& random;

  // --- The log and the pending disk writes ---
  UnstableLog log;
  PersistQueue persists;
  MembershipHistory memberships;

  // The term and the vote. They become durable when a Persist with them is stored. A node votes at
  // most once per term, without exception.
  Term term = 0;
  NodeId vote;
  HardState handed;  // The hard state in the last Persist that was handed to the caller.

  // --- Raft's volatile state ---
  // Invariants: applied_to <= emitted <= commit, and emitted <= log.stored().
  CoreRole role = CoreRole::follower;
  NodeId leader;
  Incarnation leader_incarnation;
  Index commit = 0;
  Index emitted = 0;  // The last entry that was returned in Ready::committed.
  Index applied_to = 0;
  // The highest commit index that any leader has announced. If it exceeds log.last(), this node
  // is lagging.
  Index commit_heard = 0;
  // The last index and the size in bytes of each batch that was emitted but is not applied yet.
  std::deque<std::pair<Index, std::size_t>> applying;
  std::size_t applying_bytes = 0;

  // --- Time, in ticks ---
  std::uint64_t now = 0;
  std::uint32_t election_elapsed = 0;
  std::uint32_t election_timeout = 0;
  std::uint32_t leader_silence = 0;  // Ticks since the last message from a leader.
  std::uint32_t heartbeat_elapsed = 0;
  // Ticks since the leader's last check_quorum() test.
  std::uint32_t quorum_elapsed = 0;
  // The next three fields distinguish a stall of the leader's own disk from a stall of all disks.
  // While the leader's disk is slow, another voter proves that its disk works by storing the log
  // entry at the index `stall_mark`. The leader then counts as "outpaced" for a short time.
  Index stall_mark = 0;
  // The tick at which the last proof that another voter's disk works expires.
  std::uint64_t outpaced_until = 0;
  // How long other voters have kept storing entries while the leader's disk is slow.
  std::uint32_t outpaced_ticks = 0;
  // The number of pre-votes that will still use a very short timeout, because the connection to
  // the leader closed.
  std::uint32_t quick_campaigns = 0;
  // True while `election_timeout` holds the very short timeout that campaign_soon() sets.
  bool timer_is_quick = false;

  // --- Elections ---
  std::map<NodeId, bool> votes;
  bool campaign_is_forced = false;

  // --- Leader state, which is empty on other nodes ---
  std::map<NodeId, Progress> progress;  // One for every member, including this node.
  Index term_start = 0;                 // The index of this term's no-op entry.
  // The index and the size in bytes of each entry that this leader has appended but not committed.
  std::deque<std::pair<Index, std::size_t>> uncommitted;
  std::size_t uncommitted_bytes = 0;
  NodeId transfer_target;
  std::uint32_t transfer_elapsed = 0;
  // The ticks that must pass before the next automatic leadership transfer. A transfer blocks
  // proposals, so this pause lets them through after a failed transfer.
  std::uint32_t handover_rest = 0;
  std::uint32_t handovers_failed = 0;
  NodeId failed_successor;  // The target of the last failed transfer.
  ReadRounds rounds;

  // --- The contexts of the reads that were forwarded to the leader ---
  std::set<std::uint64_t> forwarded_reads;

  // --- Snapshots ---
  // The caller first downloads a snapshot (`pulling`), and a Persist then installs it
  // (`installing`). The old state stays valid until that Persist is stored.
  std::optional<SnapshotMeta> pulling;
  NodeId pull_source;  // The leader that made the offer.
  NodeId pull_from;    // The node that sends the data.
  // The leader's commit index in its latest offer of a "row stream", which is a snapshot that is
  // sent as database rows instead of a file.
  Index offered_commit = 0;
  // The row stream in `pulling` has been received, but is ahead of `offered_commit`. It is
  // installed only if the leader's next offer shows that the leader has committed that far.
  bool rows_staged = false;
  std::optional<SnapshotMeta> installing;
  // True until the snapshot in `installing` has been handed to the caller in a Persist.
  bool install_unhanded = false;

  // --- Detection of rolled-back disks ---
  std::optional<Conflict> conflict;
  std::uint64_t conflict_began = 0;       // The tick at which the conflict was found.
  std::uint32_t conflict_heartbeats = 0;  // Heartbeats received from the ignored leader since then.

  // The value of `commit` when this node began to follow its current leader. If that leader reports
  // a lower read index, it has lost committed entries, and the read is rejected.
  Index read_floor = 0;

  // --- Set by the owner of the core ---
  bool draining = false;
  bool disk_low = false;
  bool quarantined = false;
  // The number of voters that this node can reach, including itself.
  std::uint8_t reach = 0;

  // --- The next Ready ---
  bool dirty = false;  // There may be appends to send.
  std::vector<Message> outgoing;
  // Messages that may be sent only after the pending writes are durable.
  std::vector<Message> waiting;
  std::vector<ReadState> read_states;
  // The next Ready must ask the caller to download the snapshot in `pulling`.
  bool offer_pull = false;
  // The number of dropped messages (see Core::strangers_dropped()).
  std::uint64_t strangers = 0;
};

}  // namespace mainstay::consensus
