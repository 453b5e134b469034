// One simulated node. It runs the production code of the replica, the request handling and the
// stores in virtual time, over a simulated disk and network. This class takes the role of the
// daemon's actors.
//
// A log write is first queued, later reaches the disk, and is reported later still. A crash can
// therefore happen before a write, during it, between the write and its report, and before or after
// any message.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replication/replica/chunk_window.hpp"
#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/replica/log_keeper.hpp"
#include "runtime/replication/replica/row_transfer.hpp"
#include "runtime/replication/requests/pending_operations.hpp"
#include "runtime/replication/requests/read_batcher.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "tests/harness/invariants.hpp"
#include "tests/harness/model.hpp"
#include "tests/harness/released_log_keeper.hpp"
#include "tests/harness/scheduler.hpp"
#include "tests/harness/sim_disk.hpp"
#include "tests/harness/sim_network.hpp"
#include "tests/harness/trace.hpp"

namespace mainstay::harness {

// The timing and the storage settings of one node. They are drawn for each seed, and the fault
// injector (nemesis) changes them during the run.
struct NodeSettings {
  SimTime tick = 10 * sim_ms;
  SimTime disk_min = 100, disk_max = 400;  // The duration of one log write.
  // The delay between a log write and its report to the replica.
  SimTime report_min = 0, report_max = 100;
  SimTime apply_min = 50, apply_max = 300;
  std::int64_t wall_skew_ms = 0;
  // A node of release 0.5 takes a snapshot every `compact_every` entries, or only on demand if that
  // is 0. It keeps `keep_entries` entries before the snapshot. The current release derives its log
  // retention from both values.
  bool periodic_snapshots = true;
  std::uint32_t compact_every = 0;
  std::uint32_t keep_entries = 0;
  bool loses_snapshots = false;  // The node loses its snapshots, except those that a member needs.
  // The node keeps the log entries that lagging members still need.
  bool honour_pins = true;
  SimTime sync_every = 500 * sim_ms;  // The interval between checkpoints of the record store.
  record::ApplyOptions apply;
  // The cluster versions of the two releases, in a run that changes the cluster version.
  record::RecordForms older_forms, newer_forms;
  // If true, the node's first process has no floor, like release 0.9.0, and each later one has
  // record::version_floor.
  bool gains_floor = false;
  std::uint64_t clock_rate = 1;  // The speed of the wall clock relative to virtual time.
  // On average, one in this many apply steps is followed by a full audit of the records.
  std::uint32_t audit_one_in = 64;
  std::size_t chunk_bytes = 8192;
  replica::DriverOptions driver;
  requests::PendingOptions requests;
};

struct SimWorld {
  Scheduler& scheduler;
  Random& random;
  Trace& trace;
  SimNetwork& network;
  Invariants& invariants;
  Model& model;
  ClusterId cluster;
};

// Thrown when a node's process stops itself after a storage error (P7 in docs/guarantees.md).
struct NodeStopped {
  Error error;
};

// The release that a node runs, in a run that changes the cluster version.
enum class Release { older, newer };

class SimNode final : private replica::Effects {
 public:
  using OnOutcome = std::function<void(const record::Outcome&)>;
  using OnFound = std::function<void(const record::Lookup&)>;
  enum class State { down, up, paused };

  SimNode(SimWorld world, NodeId id, const std::filesystem::path& directory, NodeSettings settings);
  ~SimNode() override;

  NodeId id() const { return id_; }
  MemberKey key() const { return {id_, incarnation_}; }
  State state() const { return state_; }
  bool up() const { return state_ == State::up; }
  SimDisk& disk() { return disk_; }
  NodeSettings& settings() { return settings_; }
  const consensus::Core& core() const { return driver_->core(); }
  store::NodeStore& store() { return *store_; }
  consensus::Index applied() const { return applied_; }
  bool leads() const { return up() && core().role() == consensus::CoreRole::leader; }

  // Returns the options with which the node opens its store.
  store::StoreOptions store_options() const;
  // prepare() creates the store on an empty disk, and form() makes it part of the cluster.
  // `initial` is the cluster's first membership, or empty for a node that joins later.
  Incarnation prepare();
  void form(const consensus::Membership& initial);
  // Calls prepare() and form() for a node that joins later. If the disk fails meanwhile, leaves it
  // empty and returns false.
  bool prepare_empty();
  void start();
  // Shuts the process down cleanly, so that the next start has nothing to replay.
  void stop();
  // Sets the release that the node runs from its next start.
  void set_release(Release release);
  record::ClusterVersion version_max() const {
    return record::newest_version(settings_.apply.forms);
  }
  bool has_floor() const { return settings_.gains_floor && life_ > 1; }
  bool is_below_floor() const { return version() < record::version_floor; }
  bool runs_older_release() const {
    return settings_.apply.forms.size() < settings_.newer_forms.size();
  }
  // Asks the leader to change the cluster version, as an operator would. `linked` maps each running
  // node to the newest version that it supports. Returns the index of the entry that changes the
  // version, or 0 if there is none.
  consensus::Index ask_version(record::ClusterVersion to,
                               const std::map<NodeId, record::ClusterVersion>& linked);
  // Ends the process immediately. If `power` is set, unsynced data may be lost too.
  void crash(bool power);
  // Like crash(), but in the middle of a write, after `operations` more disk operations.
  void die_in_write(std::uint64_t operations, bool power);
  // Replaces the disk with an empty one, and keeps the node ID. The process must be down.
  void lose_disk();
  // A VM snapshot of the running node.
  struct Image {
    SimDisk::Image files;
    Incarnation incarnation;
  };
  Image take_image() const { return {disk_.take_image(), incarnation_}; }
  // Ends the process and replaces its disk.
  void roll_back(const Image& image);
  // Returns whether the node was rolled back and has not regained the entries that it had. Such a
  // node may have to start over.
  bool lacks_acknowledged() const { return applied_ < acknowledged_to_; }
  bool is_quarantined() const { return quarantined_; }
  bool holds_lost_writes() const { return driver_ && driver_->holds_lost_writes(); }
  void pause();
  void resume();
  // Declares that the node may stop because of injected damage. Otherwise, a stop without a disk
  // fault is a Violation.
  void expect_trouble(bool expected) { trouble_expected_ = expected; }
  // Returns whether the node has stopped because it read corrupted data from its current disk. Its
  // next process then starts as suspect, unless it is the only voter.
  bool met_damage() const { return met_damage_; }
  // Reads the whole log, as the scrubber does.
  void scrub();

  // Makes the node apply the next plain write with a wrong value.
  void alter_next() { alter_next_ = up(); }
  void alter_no_more() { alter_next_ = false; }
  // Returns whether the node's records have diverged from the log, are about to, or cannot be
  // trusted.
  bool differs() const { return alter_next_ || is_altered(applied_) || (driver_ && !is_trusted()); }
  // Returns whether the node may still be quarantined or have to start over. A state hash that it
  // reported earlier can cause that even after its records have become correct again.
  bool may_be_put_out() const {
    return differs() || was_altered() || to_start_over_ || lacks_acknowledged();
  }
  bool was_altered() const { return altered_at_ != 0; }
  // Sets the callback for when the node quarantines itself. It runs in the middle of the node's
  // work, so it may only schedule events.
  void watch_quarantine(std::function<void(SimNode&)> on_quarantined) {
    on_quarantined_ = std::move(on_quarantined);
  }
  // Sets the callback for when the node stops at a cluster version that its release does not
  // support. The callback may only schedule events.
  void watch_outdated(std::function<void(SimNode&)> on_outdated) {
    on_outdated_ = std::move(on_outdated);
  }
  // Makes the next start set the node's data aside, so that it becomes a different member. The node
  // must be down.
  void start_over();

  // Sets the callback for a change of the node's Raft role. It runs in the middle of the node's
  // work, so it may only schedule events.
  void watch_role(std::function<void(SimNode&, consensus::CoreRole)> on_role) {
    on_role_ = std::move(on_role);
  }
  // Sets the callback for when the node starts to fetch a snapshot. The callback may only schedule
  // events.
  void watch_receiving(std::function<void(SimNode&)> on_receiving) {
    on_receiving_ = std::move(on_receiving);
  }

  bool fetches_rows() const { return rows_.has_value(); }

  // Returns the recording of the recent inputs to the core of the current or last process.
  std::string recording() const { return driver_ ? driver_->inputs().dump() : last_recording_; }

  void deliver(NodeId from, const Parcel& parcel);
  // Submits a command. If its outcome is still unknown after `within`, `on_outcome` is never
  // called, and the client must retry. By default, the time limit is random.
  void submit(record::Command command, OnOutcome on_outcome, std::optional<Millis> within = {});
  // Performs a linearizable read of one record.
  void look_up(std::string collection, std::string key, OnFound on_found);
  // Returns a view of the records that this node has applied, or null if none is available.
  std::unique_ptr<store::ReadView> local_view();
  // Calls `what` directly on the Raft core, for actions that no request can trigger. It then
  // processes the core's output.
  void operate(const std::function<void(consensus::RecordedCore&)>& what);

 private:
  struct Replica final : replica::Driver {
    using Driver::Driver;
    using Driver::recorded_core;
  };

  // Runs `what` in the process that has the number `life`. The call is deferred while that process
  // is paused, and dropped if it has ended.
  void enter(std::uint64_t life, std::function<void()> what);
  void guarded(const std::function<void()>& what);
  void after(SimTime delay, std::function<void()> what);
  void demand(const Result<void>& done, const char* doing);
  MonotonicTime now() const;
  std::uint64_t wall_millis() const;

  void tick();
  void wake();
  void run();
  void check_conflict() const;
  void write_disk();
  void report_written(std::size_t count);

  // --- replica::Effects ---
  void persist(consensus::Persist persist) override;
  void apply(std::vector<consensus::Entry> entries) override;
  void install(const consensus::SnapshotMeta& snapshot) override;
  void pull(const consensus::SnapshotMeta& snapshot, NodeId source) override;
  void send(NodeId to, Incarnation incarnation, wire::Body body) override;
  void batch_answered(const wire::ProposeReply& reply) override;
  void read_points(std::vector<consensus::ReadState> points) override;
  void administered(const wire::AdminReply&) override {}
  void leader_changed(const replica::LeaderChanged& change) override;
  void quarantined(const std::string& evidence) override;
  void drain() override {}

  // --- sim_node_clients.cpp ---
  bool is_trusted() const { return !driver_->suspect() && !driver_->damaged(); }
  bool may_serve() const { return !quarantined_ && !driver_->suspect(); }
  void ask_soon();
  record::ClusterVersion version() const { return store_->records().version(); }
  void check_readable() const;
  void ask();
  void show(const std::string& collection, const std::string& key, const OnFound& on_found);

  // --- sim_node_records.cpp ---
  void apply_soon();
  void apply_some();
  void install_some();
  void publish_applied(const store::ApplyResult& result, bool jumped);
  // Flushes the records before a snapshot. The copy would flush them too, but could not stop the
  // node on an error. Returns false if the power was cut meanwhile.
  bool flush_records();
  // Checks the state hash of the records. With a probability of 1 / `one_in`, it also audits all
  // rows.
  void audit_records(std::uint32_t one_in);
  void compare(consensus::Index before, const store::ApplyResult& result) const;
  void alter(std::vector<consensus::Entry>& entries);
  bool is_altered(consensus::Index index) const {
    return altered_at_ != 0 && index >= altered_at_ && index < mended_at_;
  }
  void maintain();
  void start_log_keeper(const replica::KeptLog& log);
  void maintain_periodically(bool wanted);
  void make_snapshot(auto& keeper);
  void forget_log(consensus::Index to);

  // --- sim_node_pull.cpp ---
  void fetch();
  void on_chunk(NodeId from, const wire::SnapshotChunk& chunk);
  void give_chunk(NodeId to, const wire::SnapshotRequest& request);
  void fetched(bool ok);
  void give_rows(NodeId to, const wire::SnapshotRequest& request);
  void on_rows(NodeId from, const wire::SnapshotChunk& chunk);
  void end_transfers();

  SimWorld world_;
  const NodeId id_;
  Incarnation incarnation_;
  SimDisk disk_;
  NodeSettings settings_;
  State state_ = State::down;
  // The number of the current process. Events of an earlier process are dropped.
  std::uint64_t life_ = 0;
  bool trouble_expected_ = false;
  bool met_damage_ = false;
  // The last index of the node's log before it was rolled back.
  consensus::Index acknowledged_to_ = 0;
  bool kill_in_write_ = false;  // The disk's armed cut simulates kill -9 instead of a power cut.

  // `altered_at_` is the entry that was applied with a wrong value, or 0. `mended_at_` is the index
  // at which the records were correct again, for example because the wrong value had expired.
  consensus::Index altered_at_ = 0, mended_at_ = consensus::Index{0} - 1;

  std::function<void(SimNode&, consensus::CoreRole)> on_role_;
  std::function<void(SimNode&)> on_quarantined_, on_receiving_, on_outdated_;

  // The state of the current process.
  consensus::CoreRole role_ = consensus::CoreRole::follower;
  std::unique_ptr<SeededRandom> core_random_;
  std::unique_ptr<store::NodeStore> store_;
  std::unique_ptr<Replica> driver_;
  std::optional<requests::PendingOperations> operations_;
  std::optional<requests::ReadBatcher> reads_;
  std::string last_recording_;  // The last process's recording, for use while the node is down.
  BootId boot_;
  NodeId leader_;
  std::deque<consensus::Persist> persists_;
  std::vector<consensus::Entry> to_apply_;
  std::optional<consensus::SnapshotMeta> to_install_;
  consensus::Index applied_ = 0;
  consensus::Term applied_term_ = 0;
  std::optional<replica::LogKeeper> log_keeper_;  // Either this or `released_keeper_` is set.
  std::optional<ReleasedLogKeeper> released_keeper_;
  MonotonicTime snapshot_used_until_;
  std::uint64_t ticks_ = 0;
  std::uint32_t slept_ticks_ = 0;  // The number of ticks that the driver has not received yet.
  std::optional<replica::ChunkWindow> window_;
  std::optional<replica::RowFetch> rows_;
  std::optional<replica::RowServer> row_server_;
  bool disk_busy_ = false, apply_busy_ = false, asks_soon_ = false;
  bool quarantined_ = false;
  bool to_start_over_ = false;  // The node was quarantined, in this process or an earlier one.
  bool alter_next_ = false;
  std::vector<std::function<void()>> backlog_;
};

}  // namespace mainstay::harness
