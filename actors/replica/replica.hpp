// The replica actor runs the Driver, which contains this node's Raft core, and connects it to the
// other actors. It passes each input to the driver, and then runs the driver, which acts through
// the Effects interface. Time advances in ticks of 10 ms. The actor regularly publishes a View of
// its state for other threads.
//
// The actor and its timer run on the network thread, so it must not block. It never writes to disk,
// and it reads from disk only log entries that are no longer in memory. If it fails, the process
// stops (guarantee P7 in docs/guarantees.md).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/kit/network_actor.hpp"
#include "actors/kit/ticker.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/cluster_clock.hpp"
#include "actors/replica/replica_api.hpp"
#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/replica/majority_clock.hpp"
#include "runtime/replication/replica/participation.hpp"
#include "runtime/replication/replica/processor_shortage.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_dump.hpp"

namespace mainstay::replica {

// The callbacks through which the replica sends messages. The node sets them. They are called on
// the replica's thread and must not block.
struct Ports {
  std::function<void(storage::WritePersist)> log_writer;
  std::function<void(storage::ApplyEntries)> applier;
  std::function<void(storage::InstallSnapshot)> installer;
  std::function<void(storage::PullSnapshot)> snapshots;
  std::function<void(NodeId, Incarnation, wire::Body)> send;
  std::function<void(BatchAnswered)> batch_answered;
  std::function<void(ReadPoints)> read_points;
  std::function<void(LeaderChanged)> leader_changed;
  std::function<void(AdministerReply)> administered;
  std::function<void(Quarantined)> quarantined;
  // Called when an administrative request starts or ends a drain.
  std::function<void()> drain, end_drain;
  // An optional callback that runs when the published view has a different leader, role, drain
  // state or set of available members.
  std::function<void()> standing_changed;
};

struct ReplicaOptions {
  DriverOptions driver;
  consensus::InitialState initial;
  bool own_ticker = true;  // If false, a test sends the kit::Tick messages.
  // The file that receives the Raft core's recent inputs if the process dies of a signal or this
  // actor throws. The simulator can replay that file. If empty, no file is written.
  std::string crash_dump;
  // If not null, the replica keeps this clock set to the cluster time.
  std::shared_ptr<ClusterClock> cluster_clock;
};

class Replica final : public kit::NetworkActor, private Effects {
 public:
  // `log`, `random`, `clock`, `metrics` must outlive the actor.
  Replica(caf::actor_config& config, ReplicaOptions options, const consensus::LogReader& log,
          Random& random, const sys::Clock& clock, metrics::NodeMetrics& metrics,
          std::shared_ptr<Published<View>> view, std::shared_ptr<storage::SharedState> storage,
          std::shared_ptr<const Ports> ports);

  caf::behavior make_behavior() override;
  const char* name() const override { return "replica"; }

 private:
  // Returns the driver after passing it the ticks that were skipped while the replica was idle.
  Driver& ticked_driver();
  // Passes the ticks that have become due to the driver.
  void take_ticks();
  // Sets the alarm for the next tick that the driver needs.
  void await_tick();
  // Handles `periods` ticks, of which `slept` were skipped on purpose.
  void on_tick(std::uint32_t periods, std::uint32_t slept, Micros lateness);
  void take_version();
  // Schedules a run of the driver that also publishes the View.
  void publish_soon();
  // Runs the driver. run_effects_soon() schedules this after the messages that are already waiting.
  void on_run_effects();
  void on_frame(wire::Frame frame);
  // Recomputes the cluster time, on which a majority of the voters' clocks agree.
  void compare_clocks();
  // Updates the clock metrics, and warns about a wrong clock.
  void report_clock_status(const ClockStatus& clock);
  void run_effects_soon();
  void publish();
  // These two functions update the metrics.
  void measure(const View& view);
  void measure_members(const consensus::Status& status);

  // The Effects interface. The driver calls these, and each passes its request on through `ports_`.
  void persist(consensus::Persist persist) override;
  void apply(std::vector<consensus::Entry> entries) override;
  void install(const consensus::SnapshotMeta& snapshot) override;
  void pull(const consensus::SnapshotMeta& snapshot, NodeId source) override;
  void send(NodeId to, Incarnation incarnation, wire::Body body) override;
  void batch_answered(const wire::ProposeReply& reply) override;
  void read_points(std::vector<consensus::ReadState> points) override;
  void administered(const wire::AdminReply& reply) override;
  void leader_changed(const LeaderChanged& change) override;
  void quarantined(const std::string& evidence) override;
  void drain() override;
  void end_drain() override;

  const ReplicaOptions options_;
  const sys::Clock& clock_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<Published<View>> view_;
  const std::shared_ptr<storage::SharedState> storage_;
  const std::shared_ptr<const Ports> ports_;
  Driver driver_;
  std::optional<sys::CrashDump> crash_dump_;
  // Derives the cluster time from the clocks that the nodes report.
  MajorityClock majority_;
  ClockStatus shown_clock_;
  // Detects CPU overload from the lateness of the last 300 ticks, or three seconds.
  ProcessorShortage shortage_{300};
  std::optional<kit::TickPace> pace_;  // Empty if a test sends the ticks.
  // The number of ticks that the idle replica skips before its next alarm.
  std::uint32_t sleeps_ = 0;
  MonotonicTime alarm_due_{};
  // True while a RunEffects message is waiting in the mailbox.
  bool scheduled_ = false;
  bool disk_low_ = false;  // The value last passed to the driver.
  // True if, at the last metrics update, a majority of the nodes agreed on the state hash and some
  // replica had another hash.
  bool differs_ = false;
  std::uint32_t ticks_since_publish_ = 0;
  MonotonicTime leader_contact_{};
  // The number of messages that the Raft core had dropped because of a wrong sender or receiver, at
  // the last metrics update.
  std::uint64_t strangers_ = 0;
  // Tracks which voters respond, have caught up and are not draining.
  ParticipationTracker participation_{options_.driver.core.incarnation};
  // The members that have a series in the metric mainstay_member_match_index.
  std::vector<NodeId> measured_members_;
};

}  // namespace mainstay::replica
