// Defines the functions of Node::Impl (actors.hpp) that connect the node's actors to each other,
// and build the backend through which the API reaches them. They use these members:
//
//   parts      The configuration, the data directory (`store`) and callbacks from the daemon.
//   *_ports    The callbacks through which one actor sends to others. `storage_listeners`
//              holds those of the storage actors.
//   storage    The state that the storage actors share with other threads.
//   state      The flags that the API reads for its health checks.
//
// `links`, `gateway`, `replica` and the other actor names are Slots. A Slot holds an actor's
// current handle, and `links` is the actor that sends frames to other nodes.
#include <utility>

#include "actors/node/actors.hpp"
#include "runtime/api/admin_request.hpp"

namespace mainstay::node {

namespace {

consensus::Member member_of(const config::Peer& peer) {
  consensus::Member member;
  member.id = peer.id;
  member.peer_address = peer.peer_address;
  member.api_address = peer.api_address;
  return member;
}

}  // namespace

Node::Impl::Impl(caf::actor_system& actor_system, NodeParts node_parts)
    : system{actor_system},
      parts{std::move(node_parts)},
      core_random{parts.random->next()},
      // The boot ID identifies this run of the process. `| 1` keeps it from being zero.
      boot{parts.random->next() | 1} {
  state->formed = static_cast<bool>(parts.store->identity().cluster);
  // The backend serves only from record::version_floor on, and must know the version before the
  // applier runs.
  storage->version = parts.store->records().version();
  // Measure the disk once here, because the actor that monitors it starts only when the cluster has
  // formed.
  const store::NodeStore::Space space = parts.store->space();
  storage->disk_free = space.free_bytes;
  storage->disk_total = space.total_bytes;
  wire_up();
  make_backend();
}

// Sets the callbacks (ports) through which actors send to each other. Each port sends to a Slot
// instead of a fixed handle, so it keeps working after the receiver restarts.
void Node::Impl::wire_up() {
  // Frames carry the ID of a Raft group, which is always `first_group`. An empty Incarnation
  // addresses the node whichever data directory it has.
  const auto send_frame = [to = links](NodeId node, Incarnation incarnation, wire::Body body) {
    to.send(peer_link::SendFrame{node, incarnation, first_group, std::move(body)});
  };
  const auto send_body = [send_frame](NodeId node, wire::Body body) {
    send_frame(node, Incarnation{}, std::move(body));
  };
  inbox = std::make_shared<gateway::Inbox>([to = gateway] { to.send(gateway::InboxFilled{}); });

  // A Slot can be called like a function, so each assignment names the actor that receives the
  // messages of that port. For example, the first line sends the storage event `persisted` to the
  // replica.
  storage_listeners->persisted = replica;
  storage_listeners->applied = replica;
  storage_listeners->outcomes = gateway;
  storage_listeners->pulled = replica;
  storage_listeners->copied = applier;
  storage_listeners->lost = applier;
  storage_listeners->check = scrubber;
  storage_listeners->scrubbed = replica;
  storage_listeners->send = send_body;

  replica_ports->log_writer = log_writer;
  replica_ports->applier = [to = applier](storage::ApplyEntries request) {
    if (const caf::actor handle = to.get()) storage::Applier::deliver(handle, std::move(request));
  };
  replica_ports->installer = applier;
  replica_ports->snapshots = snapshots;
  replica_ports->send = send_frame;
  replica_ports->drain = parts.drain;
  replica_ports->end_drain = parts.end_drain;
  replica_ports->batch_answered = gateway;
  replica_ports->read_points = gateway;
  replica_ports->leader_changed = gateway;
  // When the leader or the available members change, both hosts check which services and adapters
  // they must run.
  replica_ports->standing_changed = [adapters = adapter_host, services_host = service_host] {
    services_host.send(service_host::CheckSoon{});
    adapters.send(service_host::CheckSoon{});
  };
  replica_ports->administered = admin;
  replica_ports->quarantined = bootstrap;

  gateway_ports->propose = replica;
  gateway_ports->ask_read_point = replica;
  gateway_ports->expect_outcomes = replica;
  gateway_ports->send = send_frame;
  admin_ports->replica = replica;
  admin_ports->send = send_frame;

  bootstrap_ports->send = send_body;
  bootstrap_ports->set_peers = links;
  bootstrap_ports->administer = admin;
  bootstrap_ports->formed = [this](ClusterId cluster) { start_replication(cluster); };
  bootstrap_ports->show_restore_wait = [this](const std::string& wait) {
    state->restore_wait.set(std::make_shared<const std::string>(wait));
  };
  bootstrap_ports->may_form = parts.may_form;
  bootstrap_ports->restart = [this](const std::string& why) { parts.end(exit_start_over, why); };
}

// Creates the backend, and gives it the shared state and the callbacks that it needs.
void Node::Impl::make_backend() {
  state->announcing_services = static_cast<bool>(parts.services);
  state->announcing_adapters = static_cast<bool>(parts.adapters);
  gateway::BackendParts backend_parts;
  backend_parts.node = id();
  backend_parts.boot = boot;
  backend_parts.inbox = inbox;
  backend_parts.admission = admission;
  backend_parts.state = state;
  backend_parts.view = view;
  backend_parts.storage = storage;
  backend_parts.overview = overview;
  backend_parts.services = services;
  backend_parts.reports = reports;
  backend_parts.release = parts.release;
  backend_parts.zone = parts.config->node_zone;
  backend_parts.priority = static_cast<std::uint32_t>(parts.config->node_priority);
  backend_parts.election_min = parts.config->raft_election_min;
  backend_parts.isolate_zone = links;
  backend_parts.store = parts.store;
  backend_parts.metrics = parts.metrics;
  backend_parts.clock = cluster_clock.get();
  backend_parts.administer = [this](api::AdminCommand command, MonotonicTime deadline, auto done) {
    administer(std::move(command), deadline, std::move(done));
  };
  backend_parts.metrics_text = [this](MonotonicTime, auto done) {
    if (metrics.get())
      metrics.send(metrics::GetMetricsText{std::move(done)});
    else
      done(fail(Errc::not_ready,
                "metrics are not available yet because the node is still starting to collect them. "
                "Retry shortly"));
  };
  backend = std::make_unique<gateway::NodeBackend>(std::move(backend_parts));
}

// Returns this node as a cluster member, with the addresses that it advertises.
consensus::Member Node::Impl::self() const {
  consensus::Member member;
  member.id = id();
  member.incarnation = parts.store->identity().incarnation;
  member.peer_address = parts.config->peer_address();
  member.api_address = parts.config->api_address();
  return member;
}

// Returns the nodes in the configuration, or only this node if none are configured.
std::vector<consensus::Member> Node::Impl::listed() const {
  std::vector<consensus::Member> members;
  for (const config::Peer& peer : parts.config->cluster_peers) members.push_back(member_of(peer));
  if (members.empty()) members.push_back(self());
  return members;
}

// Passes an administrative request from the API to the admin actor.
void Node::Impl::administer(api::AdminCommand command, MonotonicTime deadline,
                            std::function<void(Result<std::string>)> done) {
  if (!admin.get())
    return done(fail(Errc::not_ready,
                     "this node cannot handle the request yet because the component for "
                     "administrative requests is still starting. Retry shortly"));
  admin.send(
      admin::RunAdminRequest{api::admin_request_of(std::move(command)), deadline, std::move(done)});
}

}  // namespace mainstay::node
