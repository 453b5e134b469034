// The Driver runs one Raft core. It turns events into inputs of the core, and turns the core's
// output (Ready) into side effects, in the order that core.hpp requires: persist, send, apply. It
// has no actor, thread or clock of its own. The replica actor and the simulator both call it, each
// with its own implementation of Effects.
//
// To use it, call any number of input functions, and then run() once. run() takes the core's output
// and calls the Effects.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/record/agreement.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/consensus/recorded_core.hpp"
#include "runtime/replication/replica/apply_watch.hpp"
#include "runtime/replication/replica/deferral.hpp"
#include "runtime/replication/replica/entry_pace.hpp"
#include "runtime/replication/replica/learner_pace.hpp"
#include "runtime/replication/replica/proposal_queue.hpp"
#include "runtime/replication/replica/reach.hpp"
#include "runtime/replication/replica/view.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::replica {

// The side effects of a Driver. They are called from within the Driver's functions. An
// implementation may queue them, as long as each receiver gets its calls in order.
class Effects {
 public:
  virtual ~Effects() = default;
  virtual void persist(consensus::Persist persist) = 0;           // Completed by Driver::stored().
  virtual void apply(std::vector<consensus::Entry> entries) = 0;  // Completed by Driver::applied().
  // Completed by Driver::applied().
  virtual void install(const consensus::SnapshotMeta& snapshot) = 0;
  // Downloads a snapshot from `source`.
  virtual void pull(const consensus::SnapshotMeta& snapshot,
                    NodeId source) = 0;  // Completed by Driver::snapshot_received().
  virtual void send(NodeId to, Incarnation incarnation, wire::Body body) = 0;
  // Delivers the response to a proposed batch to this node's gateway, which forwards its clients'
  // writes.
  virtual void batch_answered(const wire::ProposeReply& reply) = 0;
  // Delivers the results of Driver::ask_read_point().
  virtual void read_points(std::vector<consensus::ReadState> points) = 0;
  // Responds to this node's admin actor.
  virtual void administered(const wire::AdminReply& reply) = 0;
  virtual void leader_changed(const LeaderChanged& change) = 0;
  // Reports that this node's data is no longer trusted, for the reason `evidence`. The node must
  // discard its data and rejoin, unless Driver::holds_lost_writes() is true.
  virtual void quarantined(const std::string& evidence) = 0;
  virtual void drain() = 0;  // An operator has asked this node to drain.
  virtual void end_drain() {}
};

struct DriverOptions {
  consensus::CoreOptions core;
  // While this many log writes are in flight, proposals are queued and batched.
  std::size_t persists_in_flight_max = 2;
  // Once this many bytes are queued, they are proposed without waiting for the previous entry.
  std::size_t gathered_bytes_max = 64 * limits::kib;
  // The check period, which is the time between two comparisons of the nodes' state hashes. A state
  // hash covers all records of a node.
  std::uint32_t check_ticks = limits::state_check_ms / limits::tick_ms;
  // The state hashes are compared after this many check periods even if nothing has changed.
  std::uint32_t idle_checks_max = 60;
  // True if this node's previous process stopped because of corrupted data. A suspect node does not
  // serve requests or apply entries, because that could stop it again. This ends in one of these
  // ways:
  // - A majority agrees on a state hash without this node, which then discards its data.
  // - `suspect_ticks_max` passes without a decision.
  // - A snapshot replaces the records, or a scrub finds them intact.
  bool suspect = false;
  // If not empty, this node holds writes that the cluster has lost, and stays out of service. The
  // text is the explanation that the node saved before it restarted.
  std::string lost_writes;
  std::uint32_t suspect_ticks_max = 10'000 / limits::tick_ms;
  // The newest cluster version that this node can apply.
  record::ClusterVersion version_max = record::newest_version();
  // The version that a new cluster starts with, if all members support it.
  record::ClusterVersion first_version = 1;
  // A leader raises a lower cluster version to this one, and proposes no writes until then.
  record::ClusterVersion version_floor = 1;
  std::string release;  // This node's release.
  // Returns whether a rolling upgrade is in progress. An empty function means never.
  std::function<bool()> upgrading;
  // Returns the used and the maximum size of the Raft log. It must not block. An empty function
  // means that the log has no size limit.
  std::function<store::StoreUsage()> log_usage;
  // If false, the node defers no work and never skips ticks, like release 0.7. Only the simulator
  // uses that.
  bool saves_wakeups = true;
  DeferralOptions deferral = {};
};

class Driver {
 public:
  // All references must outlive the driver.
  Driver(const DriverOptions& options, const consensus::InitialState& initial,
         const consensus::LogReader& log, Random& random, Effects& effects);

  // Advances the time by `periods` ticks. `lateness` is how long the tick waited before it was
  // handled.
  void tick(std::uint32_t periods, Micros lateness = {});
  // Handles a message from a peer: Raft messages, proposals, state hashes, administrative requests,
  // and clock reports, which serve as liveness signals.
  void receive(NodeId from, wire::Body body);
  // Passes Raft messages from peers to the core.
  void step(std::vector<consensus::Message> messages);
  // Proposes an encoded record::Batch. An empty `from` means this node's gateway.
  void propose(NodeId from, std::uint64_t id, Bytes batch);
  // Signals that clients of this node are waiting for entries to be applied, for example for writes
  // that were forwarded to the leader.
  void expect_outcomes() { deferral_.note_client(options_.core.id); }
  // Requests the commit index for linearizable reads (Raft's ReadIndex). `context` identifies the
  // request in Effects::read_points().
  void ask_read_point(std::uint64_t context);
  // Starts an operator's request, such as a membership change or a leadership transfer. `from` is
  // the node that sent it, or empty for this node's admin actor.
  void administer(NodeId from, const wire::AdminRequest& request);
  // Handles a node's request to join the cluster.
  void join(NodeId from, const consensus::Member& member);
  // Reports that the log writes up to and including `sequence` are durable.
  void stored(std::uint64_t sequence);
  // Reports the applier's progress. `checks` holds the state hashes that it computed. `work_left`
  // is true if the state machine has background work that needs further log entries, even empty
  // ones.
  void applied(consensus::Index index, const std::vector<store::ApplyResult::Check>& checks = {},
               bool work_left = false);
  void snapshot_received(const consensus::SnapshotMeta& snapshot, bool ok);
  // Call this instead of snapshot_received() if the snapshot lacks a write that this node has
  // applied.
  void snapshot_lacks_writes(const consensus::SnapshotMeta& snapshot);
  // Reports the state hash that node `from` computed at the log entry `index`.
  void state_hash(NodeId from, consensus::Index index, const Hash128& hash);
  // Reports that a scrub has read all stored data. `whole` is true if the data is intact.
  void scrubbed(bool whole);
  void peer_up(NodeId peer, record::ClusterVersion version_max, std::string release = {});
  void peer_down(NodeId peer);
  void set_draining(bool draining);
  void disk_low(bool low);
  // Sets the cluster version that this node has applied.
  void set_version(record::ClusterVersion version) { version_ = version; }

  // Processes the core's output. The cluster time and its proof go into the entries that this call
  // proposes.
  void run(std::uint64_t wall_millis, const record::TimeProof& proof = {});
  // Returns how many ticks may pass before the next call of tick(), and must be called after run().
  // The result is 1 unless the node is idle. The skipped ticks must be delivered before any other
  // input.
  std::uint32_t ticks_to_sleep() const;

  // --- status and diagnostics ---
  View view() const;
  record::ClusterVersion version() const { return version_; }
  bool suspect() const { return suspect_ticks_ > 0; }
  bool damaged() const { return damaged_; }
  bool holds_lost_writes() const { return !lost_writes_.empty(); }
  const consensus::Core& core() const { return *core_; }
  // Returns the core's most recent inputs, for `mainstay-sim --replay-dump`.
  const consensus::InputRing& inputs() const { return core_.inputs(); }
  std::size_t proposals_waiting() const { return proposals_.size(); }
  std::size_t persists_in_flight() const { return in_flight_.size(); }

 protected:
  // Gives the simulator direct access to the core, for inputs that no real request can cause.
  consensus::RecordedCore& recorded_core() { return core_; }

 private:
  // A log write in progress, with the messages and the snapshot that must wait for it.
  struct InFlight {
    consensus::PersistMark mark;
    std::vector<consensus::Message> messages;
    std::optional<consensus::SnapshotMeta> snapshot;
    std::size_t bytes = 0;
  };
  // An administrative request that is waiting for its result.
  struct AdminWait {
    NodeId from;
    std::uint64_t id = 0;
    consensus::Index index = 0;  // The log index of the change, or 0 for a leadership transfer.
    consensus::Term term = 0;
    NodeId target{};                     // The target of a transfer. Empty means any other voter.
    record::ClusterVersion version = 0;  // 0 unless the request changes the cluster version.
  };

  // Proposes the membership change that `request` asks for. Returns the index of the proposed
  // entry, or 0 if no change is needed.
  Result<consensus::Index> change_membership(const wire::AdminRequest& request);
  // Takes one Ready from the core, and starts its sends, its log write and its other effects.
  void take_ready();
  // Adds committed entries to `held_`. apply_held() passes them to the applier unless they must
  // wait.
  void take_committed(std::vector<consensus::Entry> entries);
  void apply_held();
  void pull(const consensus::SnapshotMeta& snapshot, NodeId source);
  // A Raft message is sent in three steps. queue() collects it, flush_messages() selects the
  // messages that are due, and send_frames() packs the messages for one peer into network frames.
  void queue(std::vector<consensus::Message> messages);
  void flush_messages();
  void send_frames(NodeId to, std::vector<consensus::Message> messages);
  bool may_propose() const;
  void propose_waiting(std::uint64_t wall_millis, const record::TimeProof& proof);
  void answer(NodeId to, const wire::ProposeReply& reply);
  // Rejects all queued proposals.
  void refuse_all(Errc why);
  // Treats this node as draining while it makes no progress in applying committed entries.
  void watch_applier(std::uint32_t periods);
  // Tells the core how many voters this node has recently heard from.
  void watch_reach(std::uint32_t periods);
  // Calls Effects::leader_changed() if the leader or the term has changed.
  void watch_leader();
  // Sends this node's state hash to all members, and enters it into the comparison.
  void report(consensus::Index index, Hash128 hash);
  // Acts on a comparison of the state hashes. It quarantines this node (takes it out of elections
  // until its data is replaced) if the node has diverged.
  void judge(const std::optional<record::Verdict>& verdict);
  // Returns true if an upgrade is running and this node's release differs from that of every node
  // that reported the majority's state hash.
  bool differs_by_release(const record::Verdict& verdict) const;
  // Declares this node's data intact, so that it is neither damaged nor suspect.
  void trust();
  std::vector<NodeId> responsive_nodes(const consensus::Status& status) const;
  // Defined in driver_version.cpp. request_version() handles an operator's request, and
  // raise_version() makes the changes that need none. change_version() requires that all members
  // are ready for the change, whereas propose_version() checks nothing.
  bool knows_version() const;
  Result<consensus::Index> request_version(record::ClusterVersion to);
  Result<consensus::Index> change_version(record::ClusterVersion to);
  Result<consensus::Index> propose_version(record::ClusterVersion to);
  void raise_version();
  void note_version_entry(const consensus::Entry& entry);
  // Defined in driver_admin.cpp. A result of nullopt means that the outcome is not known yet.
  static std::optional<Result<void>> result_of_transfer(const AdminWait& wait,
                                                        const consensus::Status& status);
  std::optional<Result<void>> result_of_change(const AdminWait& wait,
                                               const consensus::Status& status) const;
  void answer_admin(const AdminWait& wait, Result<void> result);
  void finish_admin();
  // Defined in driver_space.cpp. admit() returns false for a message that must be dropped because
  // the log has no room. postpones_check() lets client writes go before a due comparison of the
  // state hashes. advance_idle_time() proposes an empty entry after a long time without writes, so
  // that rows still expire.
  bool log_has_room() const;
  bool admit(const consensus::Message& message);
  bool postpones_check();
  void advance_idle_time(std::uint64_t wall_millis, const record::TimeProof& proof);
  // Defined in driver_timer.cpp. Starts an election at once if the sender of the pre-vote has a
  // shorter log than this node, and this node has lost contact with the leader too.
  void campaign_instead_of(const consensus::Message& pre_vote);
  // Defined in driver_rollback.cpp. watch_conflict() handles a log that contradicts the leader's
  // log because some node was rolled back to older data. keep_lost_writes() takes this node out of
  // service but keeps its data, if the cluster has lost writes that this node has.
  void keep_lost_writes(const std::string& evidence);
  void watch_conflict();

  const DriverOptions options_;
  Effects& effects_;
  consensus::RecordedCore core_;
  ProposalQueue proposals_;
  // Queued proposals wait until this entry is committed. 0 means that they need not wait.
  consensus::Index batching_until_ = 0;
  // These three members regulate the load. `pace_` decides when to propose only one entry per tick.
  // `learner_pace_` throttles the entries for learners. `deferral_` delays work for which no client
  // waits until the next tick.
  EntryPace pace_;
  LearnerPace learner_pace_;
  Deferral deferral_{options_.deferral};
  std::uint64_t idle_ticks_ = 0;  // Consecutive ticks with no activity except heartbeats.
  std::deque<InFlight> in_flight_;
  std::size_t admitted_bytes_ = 0;  // The size of received entries whose log write has not started.
  std::vector<consensus::Entry> held_;  // Committed entries that must not be applied yet.
  consensus::Index installing_ = 0;     // The index of the snapshot that is being installed, or 0.
  std::map<NodeId, std::vector<consensus::Message>> outgoing_;
  std::vector<AdminWait> admin_;
  // Collects the nodes' state hashes, and determines the majority.
  record::Agreement agreement_;
  // The newest cluster version that each connected peer supports.
  std::map<NodeId, record::ClusterVersion> connected_;
  std::map<NodeId, std::string> releases_;  // The release of each peer that has ever connected.
  record::ClusterVersion version_ = 1;
  // The log index up to which this leader must have applied its entries before `version_` is
  // certain to be current. No later entry changes the cluster version.
  consensus::Index version_known_at_ = 0;
  LeaderChanged known_leader_;
  // The leader proposes a comparison of the state hashes (a check) when `ticks_to_check_` runs out,
  // if anything has changed. `idle_checks_` counts the checks that were skipped because nothing had
  // changed.
  std::uint32_t ticks_to_check_ = 0;
  bool changed_since_check_ = true;
  std::uint32_t idle_checks_ = 0;
  bool has_proposed_ = false;  // Whether writes were proposed since a hash check was last due.
  std::uint32_t postponed_ticks_ = 0;  // For how many ticks the due hash check has been postponed.
  std::uint64_t last_entry_millis_ = 0;  // The time in the last entry that this node proposed.
  // The last log index at which a majority had the same state hash.
  consensus::Index checked_index_ = 0;
  bool hashes_agree_ = true;
  bool no_majority_ = false;
  // The ticks for which this node still holds back because its data may be corrupted (see
  // DriverOptions::suspect), or 0.
  std::uint32_t suspect_ticks_;
  // The ticks left in which this node may set a new cluster's first version, or 0.
  std::uint32_t founding_ticks_;
  bool damaged_ = false;  // True if a scrub found this node's data corrupted.
  bool quarantined_ = false;
  std::string lost_writes_;
  consensus::Term logged_conflict_ = 0;  // The term of the last conflict that was logged.
  bool draining_ = false;
  // Detects that the applier, which applies committed entries to the records, has stalled.
  ApplyWatch apply_watch_;
  bool applier_stalled_ = false;
  // Tracks which nodes this node has recently heard from.
  Reach reach_;
  std::uint8_t voters_reached_ = 0;  // The value that was last passed to the core.
};

}  // namespace mainstay::replica
