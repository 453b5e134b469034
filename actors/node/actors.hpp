// The implementation of Node, which is private to actors/node. It consists of a table with one Row
// per actor (row.hpp), and the state that the actors share.
//
// The table determines each actor's supervisor, its thread and the frames (messages from other
// nodes) that it receives. To add an actor, add a row. Each `const Slot` member below adds its row
// to `rows` when it is initialized. The Slot holds the actor's current handle. Actors send to each
// other through callbacks (ports) that refer to these slots.
//
// In a row, `critical` means that the actor's failure stops the process, and `optional` that the
// node can serve without it. `own_thread` gives the actor a thread and states the reason.
//
//   children.cpp   the two supervisors and the actors' start options
//   wiring.cpp     the ports, the backend and administrative requests
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/admin/admin.hpp"
#include "actors/admin/reporter.hpp"
#include "actors/gateway/gateway.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/node/bootstrap.hpp"
#include "actors/node/node.hpp"
#include "actors/node/row.hpp"
#include "actors/peer_link/peer_link.hpp"
#include "actors/replica/replica.hpp"
#include "actors/router/router.hpp"
#include "actors/service_host/service_host.hpp"
#include "actors/storage/applier.hpp"
#include "actors/storage/copier.hpp"
#include "actors/storage/log_writer.hpp"
#include "actors/storage/scrubber.hpp"
#include "actors/storage/snapshots.hpp"
#include "actors/upgrade/upgrader.hpp"

namespace mainstay::node {

struct Node::Impl {
  Impl(caf::actor_system& actor_system, NodeParts node_parts);
  // Sets the callbacks (ports) through which the actors send messages to each other.
  void wire_up();
  void make_backend();

  NodeId id() const { return NodeId{parts.config->node_id}; }
  // self() returns this node as a cluster member. listed() returns the nodes in the configuration,
  // or only this node if none are configured.
  consensus::Member self() const;
  std::vector<consensus::Member> listed() const;
  // A node without a TLS certificate has no links to other nodes.
  bool has_links() const { return !parts.config->tls_certificate.empty(); }

  // The returned pointer does not own the flag. This is safe because the node outlives its actors.
  std::shared_ptr<const std::atomic<bool>> stopping_flag() const {
    return {std::shared_ptr<void>{}, &stopping};
  }
  peer_link::LinksConfig links_config() const;
  metrics::MetricsSources metrics_sources();
  upgrader::Parts upgrader_parts();
  admin::ReporterParts reporter_parts();
  // Returns the parts that the adapter host and the service host share.
  service_host::HostParts host_parts();
  service_host::HostParts adapter_host_parts();
  service_host::HostParts service_host_parts();
  storage::ApplierOptions applier_options() const;
  replica::ReplicaOptions replica_options() const;

  // --- supervisors ---
  kit::SupervisorSpec children_of(Supervisor supervisor);
  Result<caf::actor> start_child(const Row& row, kit::StartContext& context);
  void start_replication(ClusterId cluster);
  // Ends the process if the supervisor `actor` exits before the node is stopped.
  void watch(const caf::actor& actor);

  // --- administration from the API ---
  void administer(api::AdminCommand command, MonotonicTime deadline,
                  std::function<void(Result<std::string>)> done);

  Slot add(Row row) { return rows.emplace_back(std::move(row)).slot; }
  // Adds the row of an actor that runs the periodic job of this name.
  Slot add_job(const std::string& name);

  caf::actor_system& system;
  const NodeParts parts;
  // A clock that shows the cluster time, on which most nodes' clocks agree. All actors use it
  // except the replica and the peer link actor. Those two compare this node's system clock with the
  // clocks of other nodes, so they need the system clock.
  const std::shared_ptr<replica::ClusterClock> cluster_clock =
      std::make_shared<replica::ClusterClock>(*parts.clock);
  SeededRandom core_random;
  BootId boot;
  // Holds the function that Node::report_alerts() has registered.
  using AlertSource = replica::Published<std::function<std::string()>>;
  const std::shared_ptr<AlertSource> alert_status = std::make_shared<AlertSource>();

  // --- the actors, in the order in which they start ---
  std::vector<Row> rows;
  const Slot links = add({
      .name = "peer_link",
      .needed = has_links(),
      .start =
          [this](const Start& start) {
            return peer_link::spawn_links(start.context.system(), links_config());
          },
  });
  const Slot metrics = add({
      .name = "metrics",
      .optional = true,
      .start =
          [this](const Start& start) {
            return start.spawn<metrics::MetricsActor>(*parts.metrics, metrics_sources());
          },
  });
  const Slot gateway = add({
      .name = "gateway",
      .frames = frames_of<wire::ProposeReply>(),
      .start =
          [this](const Start& start) {
            return start.spawn<gateway::Gateway>(gateway::GatewayOptions{id(), boot}, inbox,
                                                 admission, view, storage, *parts.metrics,
                                                 gateway_ports);
          },
  });
  const Slot admin = add({
      .name = "admin",
      .frames = frames_of<wire::AdminReply>(),
      .start =
          [this](const Start& start) {
            return start.spawn<admin::Admin>(id(), view, admin_ports, self());
          },
  });
  const Slot reporter = add({
      .name = "reporter",
      .optional = true,
      .frames = frames_of<wire::StatusReport>(),
      .start =
          [this](const Start& start) { return start.spawn<admin::Reporter>(reporter_parts()); },
  });
  const Slot metric_history = add_job("metric_history");
  const Slot event_log = add_job("event_log");
  const Slot alert_checks = add_job("alert_checks");
  const Slot alert_sender = add_job("alert_sender");
  const Slot router = add({
      .name = "router",
      .optional = true,
      .frames = frames_of<wire::ActorCall, wire::ActorReply>(),
      .start =
          [this](const Start& start) {
            return start.spawn<router::Router>(
                id(), parts.random->next(),
                router::Glance{std::bind_front(&api::Backend::glance, backend.get())},
                router::Router::SendFrame{links});
          },
  });
  const Slot bootstrap = add({
      .name = "steward",
      .own_thread =
          "This actor needs its own thread because it writes to the disk while it forms a cluster.",
      .frames = frames_of<wire::FormationOffer>(),
      .start =
          [this](const Start& start) {
            return start.spawn<Bootstrap>(BootstrapOptions{self(), listed()}, *parts.store,
                                          *parts.random, view, bootstrap_ports);
          },
  });
  const Slot upgrader = add({
      .name = "upgrader",
      .own_thread = "This actor needs its own thread because it blocks while it sends a request to "
                    "the cluster or tests another release.",
      .needed = parts.installation != nullptr,
      .start =
          [this](const Start& start) { return start.spawn<upgrader::Upgrader>(upgrader_parts()); },
  });
  // The adapter host and the service host run the adapters and services, which depend on the other
  // actors. They start last under their supervisor, so that they stop first.
  const Slot adapter_host = add({
      .name = "adapter_host",
      .own_thread = "This actor and its adapter workers need their own threads because they block "
                    "until the cluster responds.",
      .start =
          [this](const Start& start) {
            return start.spawn<service_host::ServiceHost>(adapter_host_parts());
          },
  });
  const Slot service_host = add({
      .name = "service_host",
      .own_thread = "This actor and its services need their own threads because they block until "
                    "the cluster responds.",
      .start =
          [this](const Start& start) {
            return start.spawn<service_host::ServiceHost>(service_host_parts());
          },
  });

  const Slot log_writer = add({
      .name = "log_writer",
      .supervisor = Supervisor::replication,
      .critical = true,
      .own_thread =
          "This actor needs its own thread because it waits for the disk at every commit.",
      .start =
          [this](const Start& start) {
            return start.spawn<storage::LogWriter>(parts.store->log(), *parts.metrics, storage,
                                                   storage_listeners, parts.fatal);
          },
  });
  const Slot copier = add({
      .name = "copier",
      .supervisor = Supervisor::replication,
      .critical = true,
      .own_thread =
          "This actor needs its own thread because it copies all records to create a snapshot.",
      .start =
          [this](const Start& start) {
            return start.spawn<storage::Copier>(parts.store->records(), storage_listeners);
          },
  });
  const Slot applier = add({
      .name = "applier",
      .supervisor = Supervisor::replication,
      .critical = true,
      .own_thread = "This actor needs its own thread because it writes records to the disk and "
                    "blocks while a snapshot is installed.",
      .start =
          [this](const Start& start) {
            return start.spawn<storage::Applier>(applier_options(), parts.store->records(),
                                                 *parts.metrics, storage, storage_listeners,
                                                 parts.fatal);
          },
  });
  const Slot snapshots = add({
      .name = "snapshots",
      .supervisor = Supervisor::replication,
      .critical = true,
      .own_thread = "This actor needs its own thread because it reads and writes snapshot files "
                    "and checks the free disk space.",
      .frames = frames_of<wire::SnapshotRequest, wire::SnapshotChunk>(),
      .start =
          [this](const Start& start) {
            storage::Snapshots::ShowProblem show_problem = [shown = state](const std::string& why) {
              shown->snapshot_problem.set(std::make_shared<const std::string>(why));
            };
            return start.spawn<storage::Snapshots>(
                *parts.store, *parts.metrics, storage, storage_listeners, parts.fatal,
                parts.config->storage_snapshot_rate, std::move(show_problem));
          },
  });
  const Slot scrubber = add({
      .name = "scrubber",
      .supervisor = Supervisor::replication,
      .optional = true,
      .own_thread =
          "This actor needs its own thread because it reads all stored data to verify it.",
      .start =
          [this](const Start& start) {
            return start.spawn<storage::Scrubber>(parts.config->storage_scrub_every, *parts.store,
                                                  *parts.metrics, storage, storage_listeners);
          },
  });
  const Slot replica = add({
      .name = "replica",
      .supervisor = Supervisor::replication,
      .critical = true,
      .frames = frames_of<wire::ConsensusMessages, wire::ProposeRequest, wire::StateHashReport,
                          wire::AdminRequest, wire::JoinRequest, wire::ClockReport>(),
      .start =
          [this](const Start& start) {
            return start.spawn<replica::Replica>(replica_options(), parts.store->log(), core_random,
                                                 *parts.clock, *parts.metrics, view, storage,
                                                 replica_ports);
          },
  });

  // --- state that the actors share ---
  consensus::InitialState initial;  // The state of the log just before replication started.
  std::shared_ptr<gateway::NodeState> state = std::make_shared<gateway::NodeState>();
  std::shared_ptr<replica::Published<replica::View>> view =
      std::make_shared<replica::Published<replica::View>>();
  std::shared_ptr<replica::Published<metrics::Overview>> overview =
      std::make_shared<replica::Published<metrics::Overview>>();
  std::shared_ptr<replica::Published<cluster::NodeReports>> reports =
      std::make_shared<replica::Published<cluster::NodeReports>>();
  std::shared_ptr<storage::SharedState> storage = std::make_shared<storage::SharedState>();
  std::shared_ptr<service_host::Statuses> services = std::make_shared<service_host::Statuses>();
  std::shared_ptr<service_host::Branches> service_branches =
      std::make_shared<service_host::Branches>();
  std::shared_ptr<service_host::Branches> adapter_branches =
      std::make_shared<service_host::Branches>();
  std::shared_ptr<gateway::Admission> admission = std::make_shared<gateway::Admission>();
  std::shared_ptr<gateway::Inbox> inbox;
  std::shared_ptr<storage::Listeners> storage_listeners = std::make_shared<storage::Listeners>();
  std::shared_ptr<replica::Ports> replica_ports = std::make_shared<replica::Ports>();
  std::shared_ptr<gateway::Ports> gateway_ports = std::make_shared<gateway::Ports>();
  std::shared_ptr<admin::Ports> admin_ports = std::make_shared<admin::Ports>();
  std::shared_ptr<BootstrapPorts> bootstrap_ports = std::make_shared<BootstrapPorts>();
  std::unique_ptr<gateway::NodeBackend> backend;
  replica::Published<std::vector<metrics::Job>> jobs;
  std::mutex supervisors_mutex;
  caf::actor node_supervisor;  // `supervisors_mutex` guards both supervisor handles.
  caf::actor replication_supervisor;
  std::atomic<bool> stopping{false};
  bool stopped = true;  // False if an actor did not stop in time.
  // True if an adapter or service was abandoned in a call that did not return.
  std::atomic<bool> left_behind{false};
};

}  // namespace mainstay::node
