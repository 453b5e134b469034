// The ServiceHost actor runs the services that are assigned to this node, each under its own
// supervisor. It also publishes which services this node can run. On the leader, it assigns the
// services of all nodes, even if the leader has no definitions itself. It has its own thread,
// because it blocks on calls to the cluster.
//
// The hosts coordinate through two kinds of records. A node row lists the services that one node
// can run, and a placement row assigns one service to a node. In each pass, a host reads these
// rows, updates its own node row, and stops and starts services to match the placement rows.
//
// Only one instance of a service can write at any time, unless the service runs on every node. Each
// assignment carries an epoch, a number that increases with each reassignment. Every commit of the
// service checks that epoch.
//
// A service that keeps failing or does not respond is stopped. The node then declines it for a
// while, which asks the leader to prefer another node. In a pair of regions, only the primary runs
// services, except for the kinds that serve their own region.
//
// Each node has two hosts, one for the integration hub's adapters and one for all other services.
//
// The host works with these types from other files:
//
//   Service         One valid definition. It supplies the service's actors and metrics.
//   Instances       A handle to the running service. close() cuts it off from the cluster.
//   Quarantines     Tracks the services that must not run, because they crashed a node.
//   AccessCheck     Tests whether this node can reach the share or server that a service needs.
//   FailureBackoff  Decides how long to decline a failed service, and when silence is a hang.
//   NodePort        Makes blocking reads and commits on the cluster.
//   Standing        A snapshot of this node's role, such as whether it leads or is draining.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/replica/replica_api.hpp"
#include "actors/service_host/failure_backoff.hpp"
#include "actors/service_host/quarantines.hpp"
#include "actors/service_host/service_host_api.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/metrics/registry.hpp"
#include "runtime/cluster/branch.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/cluster/placement/link_history.hpp"
#include "runtime/cluster/placement/plan.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/watches.hpp"

namespace mainstay::service_host {

// The published status of the node's services, with each service's name, state, restart count and
// last exit reason.
using Statuses = replica::Published<std::vector<kit::ChildStatus>>;
using Branches = replica::Published<std::vector<cluster::Branch>>;

// The host's options and dependencies. The objects pointed to must outlive the actor.
struct HostParts {
  std::string name = "service_host";  // The actor's name, which also appears in its log lines.
  // The collections that hold the node rows and the placement rows.
  placement::Tables tables = placement::services;
  // The collections to declare before any service runs, as pairs of name and declaration.
  std::vector<std::pair<std::string, std::string>> collections;
  ServicesProvider services = [] {
    static const auto none = std::make_shared<const Services>();
    return none;
  };
  // The delay before a service is restarted after its supervisor has given up.
  Millis again_after{5'000};
  NodeId node;
  BootId boot;
  std::string zone;
  std::uint64_t priority = limits::node_priority_default;
  Millis failback_delay{30'000};
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  // The host publishes its services' states here. It is null for adapters, which report through
  // heartbeats instead.
  std::shared_ptr<Statuses> statuses;
  // The entries (branches) of the supervision tree that are not in `statuses`.
  std::shared_ptr<Branches> branches = std::make_shared<Branches>();
  metrics::Registry* registry = nullptr;  // Required if `statuses` is set.
  sys::CrashNotes* crashes = nullptr;     // If null, crashes on this node are not recorded.
  // Keeps the node's log from the index `from` on, for services that may move to this node. 0
  // releases the hold.
  std::function<void(std::uint64_t from)> hold_log = [](std::uint64_t) {};
  // The host sets this flag if it exits while a service is still in a call. That service still uses
  // the objects above, so the process must end immediately without destroying them.
  std::atomic<bool>* left_behind = nullptr;
  // Cancels the host's blocking calls to the cluster, during which it cannot receive a stop
  // request.
  std::shared_ptr<const std::atomic<bool>> node_stopping =
      std::make_shared<std::atomic<bool>>(false);
  // Called once this node's definitions are registered with the cluster. It is also called if
  // registration fails although there is a leader, because a node that cannot write must still
  // become ready. It may be called repeatedly.
  std::function<void()> on_announced = [] {};
  // Gives each supervisor its own thread, because the services' children can block the scheduler's
  // threads.
  bool threads = false;
  // Notifies the host of changed records. If it is set, the owner must also send `CheckSoon` when
  // the leader or the members change. If it is null, the host polls.
  cluster::Watches* watches = nullptr;
  // Returns whether the given node is known not to be a member of the cluster.
  std::function<bool(NodeId)> is_removed = [](NodeId) { return false; };
  // Returns maintenance writes that belong to no service. The leader of the primary region calls it
  // once a minute.
  std::function<std::vector<record::Command>(const record::StateReader&)> upkeep = {};
  // Does a short piece of work that belongs to no service, and returns whether more is waiting. The
  // leader of the primary region calls it at least once a second.
  std::function<Result<bool>(cluster::Port&)> leader_step = {};
  // Returns the command that the leader commits instead of assigning the named service to a node,
  // or nullopt. The host of the adapters must have it, so that none starts too early after a
  // restore.
  std::function<std::optional<record::Command>(const record::StateReader&, const std::string& name)>
      hold_back = {};
};

// A service moves between three maps of the host:
//
//   running_   start() adds the service, and stop() moves it to `ending_`.
//   ending_    The service was asked to stop. on_down() erases it when its supervisor exits.
//   failed_    The supervisor exited unasked (on_down), or the service hung (on_hung).
//              The service waits here for its restart, and start() takes it out.
//
// A service can be in `running_` or `failed_` while an earlier instance is still in `ending_`. In
// function names, "show" means to publish a state as a record, a metric or a status for the API.
class ServiceHost final : public caf::event_based_actor {
 public:
  ServiceHost(caf::actor_config& config, HostParts parts);

  caf::behavior make_behavior() override;
  const char* name() const override { return parts_.name.c_str(); }
  void on_exit() override;

 private:
  // A service that was started on this node and has not been asked to stop.
  struct Running {
    caf::actor supervisor;
    ServicePtr service;
    std::uint64_t epoch = 0;
    // The primary region's term when the service started, or 0 if the service needs none.
    record::Version term = 0;
    kit::ChildStatus status;  // The latest status from the service's supervisor.
    std::vector<kit::ChildStatus> children;
    std::shared_ptr<Instances> instances;
    // The time within which the service should respond. It is the basis of hang detection.
    Millis answers_within{0};
    MonotonicTime active_at;  // When the service last responded or committed.
    // The instances' commit count at the last check. A change proves that the service is active.
    std::uint64_t commits = 0;
  };
  // A service whose supervisor has given up, or that has hung. It is restarted at the time `again`.
  struct Failed {
    MonotonicTime again;
    kit::ChildStatus status;
  };
  // A service that was asked to stop and has not exited yet.
  struct Ending {
    std::string service;
    std::uint64_t epoch = 0;
    std::shared_ptr<Instances> instances;
    // The time at which the service loses its access to the cluster if it is still running.
    MonotonicTime close_at;
  };
  // The failure history of a service on this node. It is reset when the definition changes, or when
  // an operator pauses or moves the service.
  struct FailureHistory {
    ServicePtr service;
    // The node that an operator has chosen for the service, or 0.
    std::uint64_t prefer = 0;
    FailureBackoff backoff = {};
  };
  // A service that the current pass has decided to start.
  struct Start {
    ServicePtr service;
    std::uint64_t epoch = 0;
    record::Command first;       // The command to commit before the service starts.
    std::uint64_t releases = 0;  // How often the service has been released from quarantine.
  };

  void on_host_tick();
  // Records that the connection to another node has opened or closed.
  void on_link(NodeId node, BootId boot, bool is_open);
  void on_exit_request(const caf::exit_msg& request);
  void on_stop_deadline();
  void on_down(const caf::down_msg& down);
  // Handles a supervisor's list of children. Updates the service's status, and detects a hang.
  void on_list(const std::string& service, const caf::actor_addr& supervisor,
               const kit::ChildList& list);
  // Records the hang as a failure. Closes the hung instance and schedules its replacement, unless
  // too many earlier instances still hang.
  void on_hung(const std::string& service);
  // During shutdown, exits once all supervisors and all their child actors have exited.
  void quit_if_idle();

  // Makes the next pass happen soon. tick_at() moves the next tick forward to `time`.
  void check_soon();
  void tick_at(MonotonicTime time);
  // Returns the time until the next tick. In a pair of regions the host always ticks quickly. No
  // event signals that the region's lease (its permission to run services) has expired, and the
  // services must then stop promptly.
  Millis pause() const;
  // Does the work of one tick. It reloads the definitions, and makes a pass if one is due.
  void manage();
  // Returns whether this node became the leader so recently that it may not have heard from every
  // live node.
  bool is_new_leader() const;
  // Returns whether a pass is due. A node without definitions makes a pass only rarely, unless it
  // is the leader and other nodes may have definitions.
  bool must_check(const cluster::Standing& standing);
  // Makes one pass:
  //
  //   1. Declares the collections that the services need, if that is still due.
  //   2. Opens one view, and collects the writes and the services to start. Services that
  //      must no longer run here are stopped at once.
  //   3. Closes the view. Commits each service's `first` command, and starts the service.
  //   4. Commits the other writes.
  Result<void> check_services(const cluster::Standing& standing);
  Result<void> declare_collections();
  Result<void> write(record::Command command);
  // Once a second, requests the supervisors' states, and updates the services' metrics and the log
  // hold. The host does this itself, because a service may be stuck.
  void show();
  void ask_states();
  // These three functions publish the states, the supervision tree and the quarantine metrics.
  void show_states();
  void show_branches() const;
  void show_quarantines();
  // Refreshes `progress_`.
  void note_progress();
  std::set<std::string> defined_names() const;
  std::vector<kit::ChildStatus> states() const;
  // Returns the latest result of the service's access test, and starts a test if one is due.
  placement::Access check_access(const record::StateReader& view, const ServicePtr& service);
  // These four functions only append to `writes`. The caller commits the writes after it has closed
  // the view, because a view must not stay open during a blocking call.
  //
  //   show_node      updates this node's row
  //   place          assigns the services to nodes, on the leader
  //   share_pauses   applies the pauses that both regions of a pair share
  //   tend           collects the running services' own maintenance writes
  void show_node(const record::StateReader& view, const cluster::Standing& standing,
                 std::vector<record::Command>& writes);
  void place(const record::StateReader& view, const cluster::Standing& standing,
             std::vector<record::Command>& writes);
  void share_pauses(const record::StateReader& view, std::vector<record::Command>& writes) const;
  void tend(const record::StateReader& view, std::vector<record::Command>& writes);
  // Stops the services that were reassigned or whose definition has changed, and returns the
  // services to start. If an earlier instance is still in a call, the function first increments the
  // epoch, so that this instance can no longer write.
  std::vector<Start> stop_and_start(const record::StateReader& view,
                                    std::vector<record::Command>& writes);
  // Stops the services that no longer have a usable definition, and forgets their failures.
  void stop_undefined();
  void reset_failures_if_changed(const ServicePtr& service, const placement::Placement& placed);
  bool has_too_many_hung(const std::string& service) const;
  // Returns the reason why this node would rather not run the service, or "".
  std::string declines(const record::StateReader& view, const Service& service) const;
  // Returns the epoch with which the service may run on this node, or nothing if it must not run
  // here.
  std::optional<std::uint64_t> local_epoch(const record::StateReader& view, const Service& service,
                                           const std::optional<placement::Placement>& placed) const;
  // Returns the term that the service's commits check, or 0 if it runs in both regions. The term
  // changes whenever another region becomes the primary.
  record::Version term_of(const Service& service) const;
  // Returns whether an instance with this epoch is still stopping and could still write. A service
  // that runs on every node has no epoch, so its old instance can write until the host closes that
  // instance's access to the cluster.
  bool is_ending(const Service& service, std::uint64_t epoch) const;
  void start(const Start& what);
  void stop(const std::string& service);

  // The options and dependencies that the constructor received.
  const HostParts parts_;
  // The boot ID, which identifies this run of the node's process, as it is written in the rows.
  const std::string boot_text_;
  const std::shared_ptr<std::atomic<bool>> stopping_ = std::make_shared<std::atomic<bool>>(false);
  cluster::NodePort port_;
  // The definitions on this node, as of the last tick.
  ServicesPtr services_;
  Quarantines quarantines_;
  std::set<std::string> shown_;  // The names that have a quarantine metric.
  // The progress that this node's row reports for each service.
  std::map<std::string, placement::Progress> progress_;
  MonotonicTime next_progress_{};
  placement::RegionRole role_;  // The region's role as of the last pass over the placement rows.
  bool may_act_ = true;         // True if this region may run adapters and services.
  bool declared_ = false;
  // True if some collections still have to be declared, which only the primary region may do.
  bool lacks_declarations_ = false;
  bool is_used_ = false;         // True if any node has, or once had, services.
  MonotonicTime leads_since_{};  // Zero while this node is not the leader.
  // `steadiness_` tracks how long each node has been alive without restarting or draining, and
  // `links_` tracks this node's links. The leader uses both to assign services.
  placement::Steadiness steadiness_;
  placement::LinkHistory links_;
  std::shared_ptr<cluster::Watches::Watch> watch_;
  MonotonicTime last_tick_{}, next_tick_{};  // These use the actor's clock.
  bool is_settled_ = false;  // True if the last check of the services found nothing to do.
  MonotonicTime next_check_{};
  MonotonicTime next_show_{};
  MonotonicTime next_trim_{};
  MonotonicTime next_upkeep_{};
  bool has_leader_work_ = false;  // The last result of `leader_step`.
  std::map<std::string, Running> running_;
  std::map<std::string, Failed> failed_;
  // The services that are stopping, by the address of their supervisor.
  std::map<caf::actor_addr, Ending> ending_;
  std::map<std::string, FailureHistory> past_;
  std::map<ServicePtr, AccessCheck> access_checks_;
  // Counts the services' child actors and running access tests, which the host waits for.
  const std::shared_ptr<std::atomic<std::size_t>> live_children_ =
      std::make_shared<std::atomic<std::size_t>>(0);
  // The last logged error of check_services(). It keeps the same error from being logged on every
  // tick.
  std::string trouble_;
  bool quitting_ = false;
};

}  // namespace mainstay::service_host
