// A write passes through the Driver in these steps:
//
//   1. propose() queues its batch, and propose_waiting() packs queued batches into a log entry.
//   2. take_ready() starts the log write, which stays in `in_flight_` until stored().
//   3. take_committed() puts the committed entry into `held_`.
//   4. apply_held() passes it to the applier, which updates the records and calls applied().
//
// This file also compares the replicas. The leader regularly proposes a check entry, at which every
// node computes its state hash and sends it to the others. A node whose hash differs from the
// majority's is quarantined: it neither votes nor campaigns, and must replace its data. A damaged
// node is a node in which a scrub has found corruption. A suspect node is a node whose previous
// process stopped because of corruption.
#include "runtime/replication/replica/driver.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/needs_space.hpp"
#include "runtime/replication/replica/membership_change.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::replica {

using consensus::CoreRole;
using consensus::Entry;
using consensus::EntryKind;
using consensus::Message;
using consensus::Ready;

namespace {

// The maximum number of missed ticks that are replayed after the process has stalled. More could
// start an election before the leader's queued messages have been read.
constexpr std::uint32_t catch_up_ticks_max = limits::election_ms_min / limits::tick_ms / 2;

// How long after its creation a cluster may still get its first cluster version automatically.
constexpr std::uint32_t founding_ticks_max = 30'000 / limits::tick_ms;

// An index that is never committed. Proposals that wait for it wait until the next tick.
constexpr consensus::Index never_committed = std::numeric_limits<consensus::Index>::max();

// Estimates the encoded size of a message, with a fixed allowance for the fields other than
// entries.
std::size_t bytes_of(const Message& message) {
  std::size_t bytes = 256;
  for (const Entry& entry : message.entries) bytes += entry.bytes();
  return bytes;
}

// Returns whether `later` makes `earlier` redundant. An append with `reject` set only announces the
// commit index, which every append carries anyway.
bool replaces_notice(const Message& later, const Message& earlier) {
  return earlier.type == consensus::MessageType::append && earlier.reject &&
         later.type == earlier.type && later.term == earlier.term && later.index == earlier.index;
}

}  // namespace

Driver::Driver(const DriverOptions& options, const consensus::InitialState& initial,
               const consensus::LogReader& log, Random& random, Effects& effects)
    : options_{options},
      effects_{effects},
      core_{options.core, initial, log, random},
      suspect_ticks_{options.suspect ? options.suspect_ticks_max : 0},
      // Only a founding member of a new cluster starts with a membership but an empty log.
      founding_ticks_{
          log.last_index() == 0 && !initial.membership.members.empty() ? founding_ticks_max : 0} {
  if (!options.lost_writes.empty()) keep_lost_writes(options.lost_writes);
}

void Driver::tick(std::uint32_t periods, Micros lateness) {
  pace_.tick(lateness);
  if (options_.saves_wakeups) deferral_.tick(periods);
  idle_ticks_ += periods;
  learner_pace_.tick(periods, lateness);
  batching_until_ = 0;
  founding_ticks_ -= std::min(founding_ticks_, periods);
  watch_reach(std::min(periods, catch_up_ticks_max));
  for (std::uint32_t i = 0; i < std::min(periods, catch_up_ticks_max); ++i) core_.tick();
  watch_applier(std::min(periods, catch_up_ticks_max));
  if (suspect()) {
    suspect_ticks_ -= std::min(suspect_ticks_, periods);
    if (suspect_ticks_ == 0)
      log_warn("replica",
               "too few other nodes were available to check this node's data for corruption, so "
               "the node continues with unverified data");
  }
  // The rest of the function proposes a check entry if one is due.
  if (ticks_to_check_ > periods) {
    ticks_to_check_ -= periods;
    return;
  }
  if (postpones_check()) return;
  ticks_to_check_ = options_.check_ticks;
  // Hashes are occasionally compared even without changes, because a scrub may have found
  // corruption in data that no write touches.
  const bool due = changed_since_check_ || ++idle_checks_ >= options_.idle_checks_max;
  if (core_->role() != CoreRole::leader || !due || !core_.propose_check()) return;
  changed_since_check_ = false;
  idle_checks_ = 0;
}

void Driver::step(std::vector<Message> messages) {
  for (Message& message : messages) {
    if (message.type == consensus::MessageType::read_index) {
      pace_.count_read_round();
      deferral_.note_client(message.from);
    }
    if (message.type == consensus::MessageType::pre_vote) campaign_instead_of(message);
    deferral_.observe(message);
    if (admit(message)) core_.step(std::move(message));
  }
}

void Driver::receive(NodeId from, wire::Body body) {
  if (holds_lost_writes()) return;
  if (auto* messages = std::get_if<wire::ConsensusMessages>(&body))
    step(std::move(messages->messages));
  else if (auto* request = std::get_if<wire::ProposeRequest>(&body))
    propose(from, request->id, std::move(request->batch));
  else if (const auto* report = std::get_if<wire::StateHashReport>(&body))
    state_hash(from, report->index, report->hash);
  else if (const auto* admin = std::get_if<wire::AdminRequest>(&body))
    administer(from, *admin);
  else if (const auto* joiner = std::get_if<wire::JoinRequest>(&body))
    join(from, joiner->member);
  else if (std::holds_alternative<wire::ClockReport>(body))
    reach_.heard(from);
}

// Queues a batch of writes for the next log entry, or sends a rejection to its sender. The batch is
// decoded first, because an entry that replicas cannot decode must never enter the log.
void Driver::propose(NodeId from, std::uint64_t id, Bytes batch) {
  deferral_.note_client(from ? from : options_.core.id);
  wire::ProposeReply refusal{id};
  const auto decoded = wire::decode_batch(batch);
  if (!decoded || decoded->commands.empty() || (from && decoded->origin != from)) {
    log_warn("replica", "rejected a batch of writes from node {} because the batch is invalid",
             from ? from.value : options_.core.id.value);
    refusal.refused = Errc::invalid_argument;
  } else if (core_->majority_disk_low() && record::needs_space(*decoded)) {
    refusal.refused = Errc::storage_full;
  } else if (core_->role() != CoreRole::leader) {
    refusal.refused = Errc::not_leader;
  } else if (proposals_.push({from, id, std::move(batch), decoded->commands.size()})) {
    return pace_.count_writes(decoded->commands.size());
  } else {
    refusal.refused = Errc::busy;
  }
  answer(from, refusal);
}

void Driver::ask_read_point(std::uint64_t context) {
  pace_.count_read_round();
  deferral_.note_client(options_.core.id);
  core_.read_index(context);
}

// Returns the leader and the members that have responded to it recently and are still connected. A
// member counts only after its first acknowledgement, because a new leader initially assumes that
// all members are active.
std::vector<NodeId> Driver::responsive_nodes(const consensus::Status& status) const {
  std::vector<NodeId> nodes{status.id};
  for (const consensus::MemberStatus& member : status.members) {
    // `releases_` has every peer that has ever connected. A peer that is in `releases_` but not in
    // `connected_` has therefore disconnected.
    const bool link_lost = releases_.contains(member.id) && !connected_.contains(member.id);
    if (member.id != status.id && member.recently_active && member.match > 0 && !link_lost)
      nodes.push_back(member.id);
  }
  return nodes;
}

// Proposes the membership change that an operator has requested. Errors: busy if waiting will help,
// and conflict if the operator has to act.
Result<consensus::Index> Driver::change_membership(const wire::AdminRequest& request) {
  const consensus::Status status = core_->status();
  // An uncommitted membership may still be lost, so neither a success nor a rejection may be based
  // on it.
  if (!status.membership_committed)
    return fail(Errc::busy, "another membership change is in progress. Retry when it has finished");
  TRY_ASSIGN(auto next, plan_change(status.membership, request, responsive_nodes(status)));
  if (!next) return consensus::Index{0};
  auto index = core_.propose_membership(*std::move(next));
  if (!index && index.error().code == Errc::conflict)
    return fail(Errc::busy, index.error().message);
  return index;
}

// Handles a node's request to join the cluster. No response is sent. The joining node repeats its
// request until the leader starts replicating to it.
void Driver::join(NodeId from, const consensus::Member& member) {
  if (core_->role() != CoreRole::leader || from != member.id) return;
  const consensus::Status status = core_->status();
  const bool active = std::any_of(status.members.begin(), status.members.end(),
                                  [from](const consensus::MemberStatus& known) {
                                    return known.id == from && known.recently_active;
                                  });
  auto plan = plan_join(status.membership, member, active);
  if (!plan) {
    log_warn("replica", "cannot accept the request of node {} to join: {}", member.id.value,
             plan.error().message);
  } else if (*plan) {
    const auto index = core_.propose_membership(std::move(**plan));
    if (index)
      log_info(
          "replica",
          "adding node {} to the cluster. Its incarnation (the ID of its data directory) is {:x}",
          member.id.value, member.incarnation.value);
  }
}

void Driver::stored(std::uint64_t sequence) {
  while (!in_flight_.empty() && in_flight_.front().mark.sequence <= sequence) {
    InFlight done = std::move(in_flight_.front());
    in_flight_.pop_front();
    core_.stored(done.mark);
    queue(std::move(done.messages));
    if (!done.snapshot) continue;
    installing_ = done.snapshot->index;
    effects_.install(*done.snapshot);
  }
}

void Driver::applied(consensus::Index index, const std::vector<store::ApplyResult::Check>& checks,
                     bool work_left) {
  core_.applied(index);
  idle_ticks_ = 0;
  apply_watch_.applied(index);
  if (installing_ != 0 && index >= installing_) {
    installing_ = 0;
    trust();  // The snapshot has replaced any corrupted data.
  }
  if (work_left) {  // Propose the next entry at the next tick, without waiting for a write.
    changed_since_check_ = true;
    ticks_to_check_ = 0;
  }
  for (const auto& check : checks) report(check.index, check.hash);
}

void Driver::report(consensus::Index index, Hash128 hash) {
  const NodeId self = options_.core.id;
  const auto voters = core_->membership().voters();
  const bool others_vote =
      std::any_of(voters.begin(), voters.end(), [self](NodeId voter) { return voter != self; });
  // The incremental hash can be correct although a scrub has found corruption. A corrupted node
  // therefore falsifies its hash, so that the majority identifies it as diverged. The node ID is
  // mixed in, so that two corrupted nodes do not agree. This is skipped if there is no other voter,
  // because joining members would then count as diverged.
  if (damaged_ && others_vote && !MUTANT(replica_hides_damage)) {
    hash[0] = ~hash[0];
    hash[1] ^= self.value;
  }
  for (const consensus::Member& member : core_->membership().members)
    if (member.id != self)
      effects_.send(member.id, member.incarnation, wire::StateHashReport{index, hash});
  state_hash(self, index, hash);
}

void Driver::snapshot_received(const consensus::SnapshotMeta& snapshot, bool ok) {
  core_.snapshot_received(snapshot, ok);
}

void Driver::state_hash(NodeId from, consensus::Index index, const Hash128& hash) {
  judge(agreement_.report(index, from, hash, core_->membership().voters()));
}

void Driver::scrubbed(bool whole) {
  if (whole)
    trust();
  else
    damaged_ = true;
}

void Driver::trust() {
  damaged_ = false;
  suspect_ticks_ = 0;
}

void Driver::peer_up(NodeId peer, record::ClusterVersion version_max, std::string release) {
  connected_[peer] = version_max;
  if (version_max < options_.first_version) founding_ticks_ = 0;
  std::string& known = releases_[peer];
  // If the peer's release has changed, the collected state hashes are discarded, because the peer's
  // hashes came from its previous release.
  if (!known.empty() && known != release) agreement_ = record::Agreement{};
  known = std::move(release);
  changed_since_check_ = true;
}

void Driver::peer_down(NodeId peer) {
  connected_.erase(peer);
  reach_.lost(peer);
  learner_pace_.drop(peer);
  deferral_.suspend();
  core_.report_unreachable(peer);
}

void Driver::set_draining(bool draining) {
  draining_ = draining;
  idle_ticks_ = 0;
  core_.set_draining(draining_ || applier_stalled_);
}

// While the applier is stalled, the core treats this node as draining. The node hands over the
// leadership and reports the state to the next leader, which moves its services.
void Driver::watch_applier(std::uint32_t periods) {
  apply_watch_.tick(periods);
  if (applier_stalled_ == apply_watch_.is_stalled()) return;
  applier_stalled_ = !applier_stalled_;
  core_.set_draining(draining_ || applier_stalled_);
  if (!applier_stalled_) return log_info("replica", "this node is applying log entries again");
  log_warn("replica",
           "this node has not applied a committed log entry for {} s, so it leaves the leadership "
           "and its services to the other nodes. Check this node's disk",
           ApplyWatch::stall_ticks * limits::tick_ms / 1000);
}

void Driver::watch_reach(std::uint32_t periods) {
  reach_.tick(periods);
  const std::uint8_t voters = reach_.voters(core_->membership(), options_.core.id);
  if (voters != std::exchange(voters_reached_, voters)) core_.set_reach(voters);
}

void Driver::disk_low(bool low) {
  core_.set_disk_low(low);
}

void Driver::run(std::uint64_t wall_millis, const record::TimeProof& proof) {
  if (core_->role() != CoreRole::leader) refuse_all(Errc::not_leader);
  if (!admin_.empty() || draining_) deferral_.suspend();
  apply_held();
  raise_version();
  propose_waiting(wall_millis, proof);
  advance_idle_time(wall_millis, proof);
  while (core_->has_ready()) {
    take_ready();
    propose_waiting(wall_millis, proof);
  }
  watch_leader();
  watch_conflict();
  finish_admin();
  flush_messages();
  deferral_.end_run();
}

void Driver::take_ready() {
  Ready ready = core_.take_ready();
  admitted_bytes_ = 0;
  if (!ready.reads.empty()) idle_ticks_ = 0;
  // Deferred entries must reach the applier before a snapshot that replaces them.
  if (options_.saves_wakeups && (ready.pull_snapshot || ready.persist.snapshot)) {
    deferral_.suspend();
    apply_held();
  }
  queue(std::move(ready.send_now));
  if (MUTANT(replica_sends_before_stored)) queue(std::exchange(ready.send_after_stored, {}));
  if (!ready.persist.empty()) {
    // Send the queued messages before the disk write starts, because they do not depend on it.
    flush_messages();
    in_flight_.push_back(
        {ready.persist.mark, std::move(ready.send_after_stored), ready.persist.snapshot});
    for (const Entry& entry : ready.persist.entries) in_flight_.back().bytes += entry.bytes();
    effects_.persist(std::move(ready.persist));
  } else if (in_flight_.empty()) {
    // No log write is needed or running, so the messages can go at once.
    queue(std::move(ready.send_after_stored));
  } else {
    auto& waiting = in_flight_.back().messages;
    std::move(ready.send_after_stored.begin(), ready.send_after_stored.end(),
              std::back_inserter(waiting));
  }
  if (!ready.committed.empty()) take_committed(std::move(ready.committed));
  if (!ready.reads.empty()) effects_.read_points(std::move(ready.reads));
  if (ready.pull_snapshot) pull(*ready.pull_snapshot, ready.snapshot_source);
}

// Rejects a second snapshot while the log has switched to a snapshot that is not installed yet. The
// download would replace the staged file of the first snapshot, and the node could not restart. The
// leader offers the snapshot again later.
void Driver::pull(const consensus::SnapshotMeta& snapshot, NodeId source) {
  if (installing_ != 0)
    core_.snapshot_received(snapshot, false);
  else
    effects_.pull(snapshot, source);
}

void Driver::take_committed(std::vector<Entry> entries) {
  if (entries.back().index >= batching_until_) batching_until_ = 0;
  deferral_.count_committed(entries.size());
  for (const Entry& entry : entries) {
    if (entry.kind != EntryKind::batch) deferral_.suspend();
    if (entry.kind != EntryKind::noop && entry.kind != EntryKind::check)
      changed_since_check_ = true;
    if (entry.kind == EntryKind::version) note_version_entry(entry);
  }
  std::move(entries.begin(), entries.end(), std::back_inserter(held_));
  apply_held();
}

// Passes the committed entries in `held_` to the applier, which updates the records. They wait
// while a snapshot is being written to the log, and while this node is suspect (its previous
// process stopped because of corruption). A suspect node that is installing a snapshot need not
// wait, because the snapshot replaces the corrupted data.
void Driver::apply_held() {
  const bool waits = (suspect() && installing_ == 0) ||
                     std::any_of(in_flight_.begin(), in_flight_.end(),
                                 [](const InFlight& one) { return one.snapshot.has_value(); });
  if (held_.empty() || waits || deferral_.defers_applying(options_.core.id)) return;
  apply_watch_.handed(held_.back().index);
  effects_.apply(std::exchange(held_, {}));
}

void Driver::queue(std::vector<Message> messages) {
  for (Message& message : messages) {
    if (message.type != consensus::MessageType::heartbeat &&
        message.type != consensus::MessageType::heartbeat_reply)
      idle_ticks_ = 0;
    deferral_.observe(message);
    if (learner_pace_.applies_to(message, core_->membership()))
      learner_pace_.hold(std::move(message));
    else
      outgoing_[message.to].push_back(std::move(message));
  }
}

void Driver::flush_messages() {
  for (Message& message : learner_pace_.release(core_->membership()))
    outgoing_[message.to].push_back(std::move(message));
  for (auto& [to, messages] : outgoing_)
    if (!messages.empty() && !deferral_.defers_sending(to, messages))
      send_frames(to, std::exchange(messages, {}));
}

// Sends all messages for one peer in one frame, or in several frames if one would be too large.
void Driver::send_frames(NodeId to, std::vector<Message> messages) {
  wire::ConsensusMessages frame;
  std::size_t bytes = 0;
  Incarnation incarnation;
  for (Message& message : messages) {
    const std::size_t more = bytes_of(message);
    const bool full = bytes + more > limits::append_bytes_max ||
                      frame.messages.size() >= limits::frame_messages_max;
    if (!frame.messages.empty() && (full || message.to_incarnation != incarnation)) {
      effects_.send(to, incarnation, std::exchange(frame, {}));
      bytes = 0;
    }
    if (options_.saves_wakeups && !frame.messages.empty() &&
        replaces_notice(message, frame.messages.back()))
      frame.messages.pop_back();
    bytes += more;
    incarnation = message.to_incarnation;
    frame.messages.push_back(std::move(message));
  }
  effects_.send(to, incarnation, std::move(frame));
}

// Returns whether the queued writes may become a log entry at this point. Every entry costs each
// node a flush and several wake-ups, however small it is. Proposals are therefore batched until the
// previous entry is committed. They wait at most one tick, so that distant or slow members do not
// limit the rate.
bool Driver::may_propose() const {
  return !proposals_.empty() && core_->role() == CoreRole::leader &&
         in_flight_.size() < options_.persists_in_flight_max &&
         (batching_until_ == 0 || proposals_.bytes() >= options_.gathered_bytes_max) &&
         version_ >= options_.version_floor && log_has_room();
}

void Driver::propose_waiting(std::uint64_t wall_millis, const record::TimeProof& proof) {
  while (may_propose()) {
    std::vector<Proposal> entry = proposals_.take_entry();
    std::vector<Bytes> batches;
    batches.reserve(entry.size());
    for (const Proposal& proposal : entry) batches.push_back(proposal.batch);
    const auto index = core_.propose(Bytes{wire::encode_log_batch(wall_millis, batches, proof)});
    if (!index) {  // A leadership transfer is running, or too much is uncommitted.
      proposals_.put_back(std::move(entry));
      return;
    }
    has_proposed_ = true;
    last_entry_millis_ = wall_millis;
    batching_until_ = pace_.one_a_tick() ? never_committed : *index;
    for (const Bytes& batch : batches) learner_pace_.count_written(batch.size());
    for (const Proposal& proposal : entry)
      // `true` means that the batch was accepted, so the error code is only a placeholder.
      answer(proposal.from, {proposal.id, true, Errc::internal, core_->term(), *index});
    if (core_->has_ready()) take_ready();
  }
}

void Driver::answer(NodeId to, const wire::ProposeReply& reply) {
  if (to)
    effects_.send(to, Incarnation{}, reply);
  else
    effects_.batch_answered(reply);
}

void Driver::refuse_all(Errc why) {
  while (!proposals_.empty())
    for (const Proposal& proposal : proposals_.take_entry())
      answer(proposal.from, {proposal.id, false, why});
}

void Driver::watch_leader() {
  const NodeId leader = core_->leader();
  if (leader == known_leader_.leader && core_->term() == known_leader_.term) return;
  deferral_.suspend();
  const bool is_other_leader = leader != known_leader_.leader;
  const consensus::Member* member = core_->membership().find(leader);
  known_leader_ =
      LeaderChanged{leader, member != nullptr ? member->incarnation : Incarnation{}, core_->term()};
  if (core_->role() == CoreRole::leader) {
    changed_since_check_ = true;
    version_known_at_ = core_->status().last;
    log_info("replica", "this node is the leader in term {}", core_->term());
  } else if (is_other_leader && leader) {
    log_info("replica", "following the leader, node {}, in term {}", leader.value, core_->term());
  } else if (is_other_leader) {
    log_info("replica", "no leader is known in term {}", core_->term());
  }
  effects_.leader_changed(known_leader_);
}

// Acts on the comparison of the state hashes at one log index. It quarantines this node if the node
// has diverged from the majority. It also does so if the node's previous process stopped because of
// corruption and a majority agrees without this node.
void Driver::judge(const std::optional<record::Verdict>& verdict) {
  // While this node's log contradicts the leader's log, the comparison is ignored. The hashes then
  // differ for a known reason, and this node may hold the only copy of some writes.
  if (!verdict || verdict->index < checked_index_ || core_->conflict()) return;
  no_majority_ = verdict->no_majority;
  hashes_agree_ = verdict->differing.empty() && !no_majority_;
  if (!no_majority_) checked_index_ = verdict->index;
  if (no_majority_)
    log_error("replica",
              "the replicas have diverged: the nodes hold different data at log index {}, and no "
              "majority has the same state hash",
              verdict->index);
  const auto includes_this_node = [this](const std::vector<NodeId>& nodes) {
    return std::find(nodes.begin(), nodes.end(), options_.core.id) != nodes.end();
  };
  const bool differs = includes_this_node(verdict->differing);
  // A node is suspect if its previous process stopped because of corruption. Such a node can
  // discard its data if a majority agrees without it.
  const bool is_dispensable = suspect() && !no_majority_ && !includes_this_node(verdict->agreeing);
  if (quarantined_ || (!differs && !is_dispensable)) return;
  if (!is_dispensable && !damaged_ && differs_by_release(*verdict)) {
    log_error(
        "replica",
        "this node's records have diverged from those of the nodes that run a different release");
    return;
  }
  quarantined_ = true;
  core_.set_quarantined(true);
  const std::string evidence = differs ? "the state hash of node " + to_string(options_.core.id) +
                                             " at index " + std::to_string(verdict->index) +
                                             " differs from the state hash of the majority"
                                       : "node " + to_string(options_.core.id) +
                                             " found corrupted data in its own database. A quorum "
                                             "of other nodes has identical data at log index " +
                                             std::to_string(verdict->index);
  effects_.quarantined(evidence);
}

// Returns whether, during an upgrade, all nodes of the majority run a different release than this
// node. One of the two releases then applies entries incorrectly, and the majority does not show
// which. The upgrade is rolled back, and the nodes recompute their records
// (runtime/replication/store/recompute.hpp).
bool Driver::differs_by_release(const record::Verdict& verdict) const {
  return options_.upgrading && options_.upgrading() &&
         std::none_of(verdict.agreeing.begin(), verdict.agreeing.end(), [this](NodeId node) {
           const auto peer = releases_.find(node);
           return peer == releases_.end() || peer->second == options_.release;
         });
}

View Driver::view() const {
  View view;
  view.status = core_->status();
  view.incarnation = options_.core.incarnation;
  view.connected = connected_;
  view.connected[options_.core.id] = options_.version_max;
  view.version = version_;
  view.checked_index = checked_index_;
  view.hashes_agree = hashes_agree_;
  view.no_majority = no_majority_;
  view.quarantined = quarantined_;
  view.lost_writes = lost_writes_;
  view.draining = draining_;
  const consensus::Member* self = view.status.membership.find(options_.core.id);
  view.member = self != nullptr && self->incarnation == options_.core.incarnation;
  return view;
}

}  // namespace mainstay::replica
