// Drives one Raft core: turns what happens into its inputs, and its Readies into effects in the
// order that core.hpp demands (persist, send, apply). Passive: no actor, no thread, no clock; the
// replica actor calls it, and so does the simulator, with effects of its own.
//
// Use: any number of inputs, then run() once. run() takes the Readies and calls the effects.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/consensus/core.hpp"
#include "runtime/consensus/recorded_core.hpp"
#include "runtime/record/agreement.hpp"
#include "runtime/replica/apply_watch.hpp"
#include "runtime/replica/deferral.hpp"
#include "runtime/replica/entry_pace.hpp"
#include "runtime/replica/learner_pace.hpp"
#include "runtime/replica/proposal_queue.hpp"
#include "runtime/replica/reach.hpp"
#include "runtime/replica/view.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/wire/frame.hpp"

namespace mainstay::replica {

// Where effects go. Calls come from within Driver::run(), in an order that may be kept by queues of
// one sender and one receiver each.
class Effects {
 public:
  virtual ~Effects() = default;
  virtual void persist(consensus::Persist persist) = 0;               // answer: Driver::stored
  virtual void apply(std::vector<consensus::Entry> entries) = 0;      // answer: Driver::applied
  virtual void install(const consensus::SnapshotMeta& snapshot) = 0;  // answer: Driver::applied
  virtual void pull(const consensus::SnapshotMeta& snapshot,
                    NodeId source) = 0;  // answer: Driver::snapshot_received
  virtual void send(NodeId to, Incarnation incarnation, wire::Body body) = 0;
  virtual void batch_answered(const wire::ProposeReply& reply) = 0;  // to this node's gateway
  virtual void read_points(std::vector<consensus::ReadState> points) = 0;
  virtual void administered(const wire::AdminReply& reply) = 0;  // to this node's admin
  virtual void leader_changed(const LeaderChanged& change) = 0;
  // The node must start over, unless Driver::holds_lost_writes().
  virtual void quarantined(const std::string& evidence) = 0;
  virtual void drain() = 0;  // somebody asked for it
  virtual void end_drain() {}
};

struct DriverOptions {
  consensus::CoreOptions core;
  std::size_t persists_in_flight_max = 2;  // while more wait for the disk, proposals gather
  std::size_t gathered_bytes_max = 64 * limits::kib;  // so much does not wait for the entry before
  std::uint32_t check_ticks = limits::state_check_ms / limits::tick_ms;
  std::uint32_t idle_checks_max = 60;  // check after so many periods even if nothing changed
  // The last process of this node ended at damaged data. This one neither serves nor applies, which
  // could end it, too, until a majority agrees without it (it starts over then), or nobody decides
  // for so long, or the records are new or found whole.
  bool suspect = false;
  std::string
      lost_writes;  // View::lost_writes of an earlier process. The node stays out of service.
  std::uint32_t suspect_ticks_max = 10'000 / limits::tick_ms;
  record::ClusterVersion version_max = record::newest_version();  // that this node can apply
  record::ClusterVersion first_version = 1;  // of a new cluster whose members all know it
  std::string release;                       // of this node
  std::function<bool()> upgrading;  // whether the nodes go to another release; empty: never
  std::function<store::StoreUsage()> log_usage;  // must not block; empty: the log has no limit
  // False: the node defers nothing and never sleeps, like release 0.7. For the simulator.
  bool saves_wakeups = true;
  DeferralOptions deferral = {};
};

class Driver {
 public:
  // All references must outlive the driver.
  Driver(const DriverOptions& options, const consensus::InitialState& initial,
         const consensus::LogReader& log, Random& random, Effects& effects);

  // --- inputs ---
  // `lateness`: how long it waited to be handled.
  void tick(std::uint32_t periods, Micros lateness = {});
  // From a peer: consensus, proposals, state hashes, administration, and clock reports as signs of
  // life.
  void receive(NodeId from, wire::Body body);
  void step(std::vector<consensus::Message> messages);
  // An encoded record::Batch; `from` none: this node's gateway.
  void propose(NodeId from, std::uint64_t id, Bytes batch);
  // Clients of this node wait for entries to be applied, such as those of their forwarded writes.
  void expect_outcomes() { deferral_.note_client(options_.core.id); }
  void ask_read_point(std::uint64_t context);
  void administer(NodeId from, const wire::AdminRequest& request);  // from none: this node's admin
  void join(NodeId from, const consensus::Member& member);
  void stored(std::uint64_t sequence);
  // `checks`: the state hashes taken on the way. `work_left`: more entries are of use, also without
  // anything in them.
  void applied(consensus::Index index, const std::vector<store::ApplyResult::Check>& checks = {},
               bool work_left = false);
  void snapshot_received(const consensus::SnapshotMeta& snapshot, bool ok);
  void snapshot_lacks_writes(const consensus::SnapshotMeta& snapshot);
  void state_hash(NodeId from, consensus::Index index, const Hash128& hash);
  // Everything that this node stores was read.
  void scrubbed(bool whole);
  void peer_up(NodeId peer, record::ClusterVersion version_max, std::string release = {});
  void peer_down(NodeId peer);
  void set_draining(bool draining);
  void disk_low(bool low);
  // That of the cluster, as it is applied here.
  void set_version(record::ClusterVersion version) { version_ = version; }

  // --- effects ---
  // The cluster time and its proof go into the entries that are proposed now.
  void run(std::uint64_t wall_millis, const record::TimeProof& proof = {});
  // After run(): how many ticks may pass before the next call of tick(). This is 1 unless the node
  // is idle. The ticks that have passed must be delivered before any other input.
  std::uint32_t ticks_to_sleep() const;

  // --- for people ---
  View view() const;
  bool suspect() const { return suspect_ticks_ > 0; }
  bool damaged() const { return damaged_; }
  bool holds_lost_writes() const { return !lost_writes_.empty(); }
  const consensus::Core& core() const { return *core_; }
  // The last inputs of the core, for `mainstay-sim --replay-dump`.
  const consensus::InputRing& inputs() const { return core_.inputs(); }
  std::size_t proposals_waiting() const { return proposals_.size(); }
  std::size_t persists_in_flight() const { return in_flight_.size(); }

 protected:
  // The simulator also asks for what no request can.
  consensus::RecordedCore& recorded_core() { return core_; }

 private:
  // A Persist under way, with what must wait for it.
  struct InFlight {
    consensus::PersistMark mark;
    std::vector<consensus::Message> messages;
    std::optional<consensus::SnapshotMeta> snapshot;
    std::size_t bytes = 0;
  };
  // A request for an administrative change that is under way.
  struct AdminWait {
    NodeId from;
    std::uint64_t id = 0;
    consensus::Index index = 0;  // of the change; 0: a transfer
    consensus::Term term = 0;
    NodeId target{};                     // of a transfer; none: any other voter
    record::ClusterVersion version = 0;  // 0 unless the request changes it
  };

  // Its entry; 0: it is so already.
  Result<consensus::Index> change_membership(const wire::AdminRequest& request);
  void take_ready();
  void take_committed(std::vector<consensus::Entry> entries);
  void apply_held();
  void pull(const consensus::SnapshotMeta& snapshot, NodeId source);
  void queue(std::vector<consensus::Message> messages);
  void flush_messages();
  void send_frames(NodeId to, std::vector<consensus::Message> messages);
  bool may_propose() const;
  void propose_waiting(std::uint64_t wall_millis, const record::TimeProof& proof);
  void answer(NodeId to, const wire::ProposeReply& reply);
  void refuse_all(Errc why);
  void watch_applier(std::uint32_t periods);
  void watch_reach(std::uint32_t periods);
  void watch_leader();
  void report(consensus::Index index, Hash128 hash);
  void judge(const std::optional<record::Verdict>& verdict);
  bool is_of_releases(const record::Verdict& verdict) const;
  void trust();
  std::vector<NodeId> answering(const consensus::Status& status) const;
  // driver_version.cpp
  Result<consensus::Index> request_version(record::ClusterVersion to);
  Result<consensus::Index> change_version(record::ClusterVersion to);
  void give_first_version();
  // driver_admin.cpp. An empty result is not known yet.
  static std::optional<Result<void>> result_of_transfer(const AdminWait& wait,
                                                        const consensus::Status& status);
  std::optional<Result<void>> result_of_change(const AdminWait& wait,
                                               const consensus::Status& status) const;
  void answer_admin(const AdminWait& wait, Result<void> result);
  void finish_admin();
  // driver_space.cpp
  bool log_has_room() const;
  bool admit(const consensus::Message& message);
  bool postpones_check();
  void advance_idle_time(std::uint64_t wall_millis, const record::TimeProof& proof);
  // driver_timer.cpp
  void campaign_instead_of(const consensus::Message& pre_vote);
  // driver_rollback.cpp
  void keep_lost_writes(const std::string& evidence);
  void watch_conflict();

  const DriverOptions options_;
  Effects& effects_;
  consensus::RecordedCore core_;
  ProposalQueue proposals_;
  consensus::Index gathers_behind_ = 0;  // the entry that they wait for; 0: none
  EntryPace pace_;
  LearnerPace learner_pace_;
  Deferral deferral_{options_.deferral};
  std::uint64_t idle_ticks_ = 0;  // in which nothing happened but heartbeats
  std::deque<InFlight> in_flight_;
  std::size_t admitted_bytes_ = 0;      // of received entries that are not in flight yet
  std::vector<consensus::Entry> held_;  // committed, not to be applied yet
  consensus::Index installing_ = 0;     // the snapshot that is being installed; 0: none
  std::map<NodeId, std::vector<consensus::Message>> outgoing_;
  std::vector<AdminWait> admin_;
  record::Agreement agreement_;
  std::map<NodeId, record::ClusterVersion> connected_;  // that each can apply
  std::map<NodeId, std::string> releases_;              // as far as peers have been linked
  record::ClusterVersion version_ = 1;
  consensus::Index version_known_at_ = 0;  // No later entry of this leader changes the version.
  LeaderChanged known_leader_;
  std::uint32_t ticks_to_check_ = 0;
  bool changed_since_check_ = true;
  std::uint32_t idle_checks_ = 0;
  bool has_proposed_ = false;            // writes, since a check was last due
  std::uint32_t postponed_ticks_ = 0;    // of the check that is due
  std::uint64_t last_entry_millis_ = 0;  // the time in the last entry that this node proposed
  consensus::Index checked_index_ = 0;
  bool hashes_agree_ = true;
  bool no_majority_ = false;
  std::uint32_t suspect_ticks_;   // left; 0: not suspect
  std::uint32_t founding_ticks_;  // left to give a new cluster its version; 0: not this node
  bool damaged_ = false;          // what this node stores
  bool quarantined_ = false;
  std::string lost_writes_;
  consensus::Term logged_conflict_ = 0;  // The term of the last conflict that was logged.
  bool draining_ = false;
  ApplyWatch apply_watch_;
  bool applier_stalled_ = false;
  Reach reach_;
  std::uint8_t voters_reached_ = 0;  // As the core knows it.
};

}  // namespace mainstay::replica
