// One simulated node: the replica, the waiting requests and the stores as they ship, driven in
// virtual time over a simulated disk and network. This class is what the actors are in the daemon:
// a log write is queued, later reaches the disk, and later still is reported. So a crash can fall
// before a write, inside it, between it and its report, and before or after any message.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replica/chunk_window.hpp"
#include "runtime/replica/driver.hpp"
#include "runtime/replica/log_keeper.hpp"
#include "runtime/replica/row_transfer.hpp"
#include "runtime/requests/pending_operations.hpp"
#include "runtime/requests/read_batcher.hpp"
#include "runtime/store/node_store.hpp"
#include "tests/harness/invariants.hpp"
#include "tests/harness/model.hpp"
#include "tests/harness/released_log_keeper.hpp"
#include "tests/harness/scheduler.hpp"
#include "tests/harness/sim_disk.hpp"
#include "tests/harness/sim_network.hpp"
#include "tests/harness/trace.hpp"

namespace mainstay::harness {

// How fast and how careful one node is; drawn per seed, changed by the nemesis.
struct NodeSettings {
  SimTime tick = 10 * sim_ms;
  SimTime disk_min = 100, disk_max = 400;    // one log write
  SimTime report_min = 0, report_max = 100;  // from the write to the replica hearing of it
  SimTime apply_min = 50, apply_max = 300;
  std::int64_t wall_skew_ms = 0;
  // A node of release 0.5 makes a snapshot every `compact_every` entries (0: when one is needed),
  // and keeps `keep_entries` behind it. The current release derives its retention from both.
  bool periodic_snapshots = true;
  std::uint32_t compact_every = 0;
  std::uint32_t keep_entries = 0;
  bool loses_snapshots = false;  // but those that a member needs
  bool honour_pins = true;
  SimTime sync_every = 500 * sim_ms;  // checkpoints of the records
  record::ApplyOptions apply;
  std::uint64_t clock_rate = 1;     // milliseconds that the wall clocks go on in one
  std::uint32_t audit_one_in = 64;  // applies after which everything is looked through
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

// The process of a node has stopped itself (promise P7).
struct NodeStopped {
  Error error;
};

// Which versions of the cluster a node knows: 1 alone, or that of tests/next, too.
enum class Release { first, next };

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

  // How it opens its store.
  store::StoreOptions store_options() const;
  // Makes an empty disk a member's: `initial` is the cluster's first membership, or empty for one
  // that joins later.
  Incarnation prepare();
  void form(const consensus::Membership& initial);
  // Both for a node that joins later; false when its disk failed meanwhile, which leaves it empty.
  bool prepare_empty();
  void start();
  // The process ends in peace; nothing is left to replay.
  void stop();
  // Of its next start.
  void set_release(Release release);
  record::ClusterVersion version_max() const {
    return record::newest_version(settings_.apply.forms);
  }
  // As an operator asks the leader. `linked`: the nodes that run, and the newest version that each
  // knows. The entry that changes it; 0: none does.
  consensus::Index ask_version(record::ClusterVersion to,
                               const std::map<NodeId, record::ClusterVersion>& linked);
  // The process ends at once; with `power`, so does what was not synced.
  void crash(bool power);
  // The same in the middle of what the process writes, after so many more operations on its disk.
  void die_in_write(std::uint64_t operations, bool power);
  // An empty disk under the same node id; the process must be down.
  void lose_disk();
  // A VM snapshot of the running node.
  struct Image {
    SimDisk::Image files;
    Incarnation incarnation;
  };
  Image take_image() const { return {disk_.take_image(), incarnation_}; }
  // Ends the process and replaces its disk.
  void roll_back(const Image& image);
  // It was rolled back and has not caught up with what it had, so it may have to start over.
  bool lacks_acknowledged() const { return applied_ < acknowledged_to_; }
  bool is_quarantined() const { return quarantined_; }
  bool holds_lost_writes() const { return driver_ && driver_->holds_lost_writes(); }
  void pause();
  void resume();
  // What the store said when it stopped by itself, with no fault injected: a finding.
  void expect_trouble(bool expected) { trouble_expected_ = expected; }
  // It ended at damaged data: its next life is suspect.
  bool met_damage() const { return met_damage_; }
  // Reads the whole log, as the scrubber does.
  void scrub();

  // The next write of a plain value that it applies becomes another one.
  void alter_next() { alter_next_ = up(); }
  void alter_no_more() { alter_next_ = false; }
  // It holds, or soon will, what the log does not say, or nobody knows whether it does.
  bool differs() const { return alter_next_ || is_altered(applied_) || (driver_ && !is_trusted()); }
  // Though nothing is seen of it any more, a hash that was reported before can put it out yet.
  bool may_be_put_out() const {
    return differs() || was_altered() || to_start_over_ || lacks_acknowledged();
  }
  bool was_altered() const { return altered_at_ != 0; }
  // Called in the middle of the node's work when it has put itself out: only schedule from here.
  void watch_quarantine(std::function<void(SimNode&)> on_quarantined) {
    on_quarantined_ = std::move(on_quarantined);
  }
  // Told when it has stopped at a version that its release does not know: only schedule from here.
  void watch_outdated(std::function<void(SimNode&)> on_outdated) {
    on_outdated_ = std::move(on_outdated);
  }
  // What it had is set aside by its next start, which makes another member of it; it must be down.
  void start_over();

  // Called in the middle of the node's work when its role has changed: only schedule from here.
  void watch_role(std::function<void(SimNode&, consensus::CoreRole)> on_role) {
    on_role_ = std::move(on_role);
  }
  // The same when it begins to fetch a snapshot.
  void watch_receiving(std::function<void(SimNode&)> on_receiving) {
    on_receiving_ = std::move(on_receiving);
  }

  bool fetches_rows() const { return rows_.has_value(); }

  // What this life's core was told lately.
  std::string recording() const { return driver_ ? driver_->inputs().dump() : last_recording_; }

  void deliver(NodeId from, const Parcel& parcel);
  // Never answered when the outcome is not known in time: ask again.
  // Without `within`, that time is random.
  void submit(record::Command command, OnOutcome on_outcome, std::optional<Millis> within = {});
  // A linearizable read of one record.
  void look_up(std::string collection, std::string key, OnFound on_found);
  // What this node has applied; null while it cannot be had.
  std::unique_ptr<store::ReadView> local_view();
  // Runs `what` on the core, which no request could, and the effects after it.
  void operate(const std::function<void(consensus::RecordedCore&)>& what);

 private:
  struct Replica final : replica::Driver {
    using Driver::Driver;
    using Driver::recorded_core;
  };

  // Runs now, later when paused, never when this life is over.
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
  void tell_applied(const store::ApplyResult& result, bool jumped);
  // A copy would flush too, but could not stop the node. False: the power went meanwhile.
  bool flush_records();
  // What the records hold now: the state hash always, everything once in so many times.
  void look_through(std::uint32_t one_in);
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
  std::uint64_t life_ = 0;
  bool trouble_expected_ = false;
  bool met_damage_ = false;
  consensus::Index acknowledged_to_ = 0;  // The end of its log before it was rolled back.
  bool kill_in_write_ = false;            // when the disk's cut comes, it is no power cut

  // The entry that was applied with another value (0: none), and where nothing was seen of it any
  // more: what was altered can be forgotten in time.
  consensus::Index altered_at_ = 0, mended_at_ = consensus::Index{0} - 1;

  std::function<void(SimNode&, consensus::CoreRole)> on_role_;
  std::function<void(SimNode&)> on_quarantined_, on_receiving_, on_outdated_;

  // One life of the process.
  consensus::CoreRole role_ = consensus::CoreRole::follower;
  std::unique_ptr<SeededRandom> core_random_;
  std::unique_ptr<store::NodeStore> store_;
  std::unique_ptr<Replica> driver_;
  std::optional<requests::PendingOperations> operations_;
  std::optional<requests::ReadBatcher> reads_;
  std::string last_recording_;  // while the node is down
  BootId boot_;
  NodeId leader_;
  std::deque<consensus::Persist> persists_;
  std::vector<consensus::Entry> to_apply_;
  std::optional<consensus::SnapshotMeta> to_install_;
  consensus::Index applied_ = 0;
  consensus::Term applied_term_ = 0;
  std::optional<replica::LogKeeper> log_keeper_;  // One of these two is set.
  std::optional<ReleasedLogKeeper> released_keeper_;
  MonotonicTime snapshot_used_until_;
  std::uint64_t ticks_ = 0;
  std::uint32_t slept_ticks_ = 0;  // that the driver has not been given yet
  std::optional<replica::ChunkWindow> window_;
  std::optional<replica::RowFetch> rows_;
  std::optional<replica::RowServer> row_server_;
  bool disk_busy_ = false, apply_busy_ = false, asks_soon_ = false;
  bool quarantined_ = false;
  bool to_start_over_ = false;  // it was quarantined, in this life or an earlier one
  bool alter_next_ = false;
  std::vector<std::function<void()>> backlog_;
};

}  // namespace mainstay::harness
