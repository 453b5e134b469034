// Builds the node's two supervisors and the start options of its actors. The table of actors is in
// actors.hpp.
//
// The supervisor `node` runs from the start. start_replication() adds the supervisor `replication`,
// with the Raft replica and the storage actors, once the node belongs to a cluster.
//
// The functions use these members of Node::Impl:
//
//   parts     The configuration, the data directory (`store`) and callbacks from the daemon.
//   rows      The table of actors. `links`, `gateway`, `log_writer` and `copier` are slots,
//             each of which holds one actor's current handle.
//   view      The state that the Raft replica publishes.
//   storage   The state that the storage actors share with other threads.
//   state     The flags that the API reads for its health checks.
//
// The two hosts are the actors that run the node's services and its adapters.
#include <algorithm>
#include <utility>

#include "actors/kit/errors.hpp"
#include "actors/node/actors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/metrics/history.hpp"
#include "runtime/integration/canonical/ledger_indexes.hpp"
#include "runtime/integration/hub/lot_upkeep.hpp"
#include "runtime/integration/hub/name_clashes.hpp"
#include "runtime/integration/operations/new_adapter.hpp"
#include "runtime/integration/operations/upgrade_checks.hpp"
#include "runtime/net/tls/signature.hpp"
#include "runtime/replication/store/commit_note.hpp"
#include "runtime/replication/store/lost_writes.hpp"

namespace mainstay::node {

namespace {

// Converts a duration to Raft ticks. The result is at least 1.
std::uint32_t ticks_of(Millis time) {
  return static_cast<std::uint32_t>(std::max<std::int64_t>(1, time.count() / limits::tick_ms));
}

}  // namespace

peer_link::LinksConfig Node::Impl::links_config() const {
  const config::Config& config = *parts.config;
  peer_link::LinksConfig options;
  options.cluster_name = config.cluster_name;
  options.node = NodeId{config.node_id};
  options.incarnation = parts.store->identity().incarnation;
  options.boot = boot;
  options.cluster = parts.store->identity().cluster;
  options.release = parts.release;
  options.listen = config.peer_listen;
  options.peer_address = config.peer_address();
  options.api_address = config.api_address();
  options.zone = config.node_zone;
  options.priority = static_cast<std::uint8_t>(config.node_priority);
  options.files = {config.tls_ca, config.tls_certificate, config.tls_key};
  options.seed = parts.random->next();
  options.wall_millis = [clock = parts.clock] { return sys::millis_of(clock->wall()); };
  options.on_broken = [this](const std::string& why) {
    if (!stopping)
      parts.end(
          exit_internal,
          "the component that connects this node to the other nodes stopped unexpectedly: " + why);
  };
  const auto shown = view->get();
  const auto& members = shown->member ? shown->status.membership.members : listed();
  for (const consensus::Member& member : members)
    if (member.id != options.node) options.peers.push_back({member.id, member.peer_address});
  return options;
}

metrics::MetricsSources Node::Impl::metrics_sources() {
  metrics::MetricsSources sources;
  sources.links = [this] { return links.get(); };
  sources.supervisors = [this] {
    const std::lock_guard lock{supervisors_mutex};
    return std::vector<caf::actor>{node_supervisor, replication_supervisor};
  };
  sources.storage = storage;
  sources.overview = overview;
  sources.daemon = parts.measure;
  return sources;
}

admin::ReporterParts Node::Impl::reporter_parts() {
  admin::ReporterParts made;
  made.node = id();
  made.backend = backend.get();
  for (const Row& row : rows)
    made.supervisors[row.name] = row.supervisor == Supervisor::node ? "node" : "replication";
  made.send = [to = links](NodeId node, wire::Body body) {
    to.send(peer_link::SendFrame{node, Incarnation{}, first_group, std::move(body)});
  };
  // A branch is an entry of the supervision tree that the status report shows.
  made.branches = [of_services = service_branches, of_adapters = adapter_branches] {
    std::vector<cluster::Branch> all = *of_services->get();
    const auto more = of_adapters->get();
    all.insert(all.end(), more->begin(), more->end());
    return all;
  };
  made.reports = reports;
  made.own_alerts = [source = alert_status] {
    const auto read = source->get();
    return *read ? (*read)() : "";
  };
  made.own_history = [history = parts.metrics->history] { return history->recent(); };
  made.take_history = [history = parts.metrics->history](NodeId from, std::string_view text) {
    history->receive(from, text);
  };
  return made;
}

service_host::HostParts Node::Impl::host_parts() {
  service_host::HostParts host;
  host.node = id();
  host.boot = boot;
  host.zone = parts.config->node_zone;
  host.priority = parts.config->node_priority;
  host.failback_delay = parts.config->cluster_failback_delay;
  host.cluster = backend.get();
  host.clock = cluster_clock.get();
  host.registry = &parts.metrics->registry;
  host.threads = true;
  host.watches = &storage->watches;
  host.left_behind = &left_behind;
  host.node_stopping = stopping_flag();
  // A node counts as removed only if a committed membership does not list it.
  host.is_removed = [published = view](NodeId node) {
    const auto current = published->get();
    const auto& members = current->status.membership.members;
    return current->status.membership_committed && !members.empty() &&
           std::ranges::count(members, node, &consensus::Member::id) == 0;
  };
  return host;
}

upgrader::Parts Node::Impl::upgrader_parts() {
  return {id(),
          backend.get(),
          cluster_clock.get(),
          parts.metrics,
          parts.installation,
          &integration::upgrade_checks(),
          parts.start_again,
          storage,
          parts.store,
          stopping_flag()};
}

service_host::HostParts Node::Impl::adapter_host_parts() {
  service_host::HostParts host = host_parts();
  host.name = "adapter_host";
  host.tables = placement::adapters;
  host.branches = adapter_branches;
  host.crashes = parts.adapter_crashes;
  host.on_announced = [state = state] { state->announcing_adapters = false; };
  host.collections = adapter_host::collections();
  host.hold_back = integration::rest_new_adapter;
  // The host calls `upkeep` periodically. When an item's unit conversion factors change, the old
  // factors remain only in the item's history, which expires. save_factors() stores them before
  // that. `cursor` holds its position between calls. The upkeep also completes the ledger's
  // indexes.
  host.upkeep = [cursor = std::string{}](const record::StateReader& view) mutable {
    auto commands = adapter_host::save_factors(view, cursor);
    if (auto patch = integration::add_ledger_indexes(view)) commands.push_back(*std::move(patch));
    return commands;
  };
  host.leader_step = [cluster = host.cluster,
                      lots = integration::LotUpkeep{}](cluster::Port& port) mutable {
    return lots.step(port, cluster->standing().cluster_version);
  };
  if (parts.adapters)
    host.services = adapter_host::services_of(
        integration::with_name_clashes(parts.adapters,
                                       [cluster = host.cluster] { return cluster->view(); }),
        {backend.get(), host.clock, parts.random, &parts.metrics->registry});
  return host;
}

service_host::HostParts Node::Impl::service_host_parts() {
  service_host::HostParts host = host_parts();
  host.collections = service_host::collections();
  host.on_announced = [state = state] { state->announcing_services = false; };
  // The delay before a service is started again after its supervisor has given up.
  host.again_after = Millis{30'000};
  host.statuses = services;
  host.branches = service_branches;
  host.crashes = parts.service_crashes;
  host.hold_log = [storage = storage](std::uint64_t from) {
    storage->holds.hold_for_all("backup services", from);
  };
  service_host::HostedParts hosted;
  hosted.node = host.node;
  hosted.cluster = host.cluster;
  hosted.clock = host.clock;
  hosted.random = parts.random;
  hosted.watches = host.watches;
  hosted.store = parts.store;
  hosted.registry = host.registry;
  hosted.hold_log = [storage = storage](const std::string& name, std::uint64_t from) {
    storage->holds.hold(name, from);
  };
  hosted.call_actor = [to = router](wire::ActorCall call, MonotonicTime deadline,
                                    std::function<void(wire::ActorReply)> done) {
    if (!to.get()) return done({Errc::not_ready, "the node is still starting. Retry shortly"});
    to.send(router::RouteCall{std::move(call), deadline, true, std::move(done)});
  };
  if (has_links())
    hosted.sign = [config = parts.config](std::string_view text) {
      return tls::sign_text(config->tls_certificate, config->tls_key, text);
    };
  if (parts.services) host.services = service_host::services_of(parts.services, std::move(hosted));
  return host;
}

storage::ApplierOptions Node::Impl::applier_options() const {
  const store::LogStore& log = parts.store->log();
  storage::ApplierOptions options;
  options.node = id();
  options.boot = boot;
  options.wall_millis = [clock = parts.clock] { return sys::millis_of(clock->wall()); };
  // A service can place a hold on the log, which keeps old entries from being discarded. After
  // startup, the applier keeps the entire log for this long, so that the services have time to
  // place their holds again.
  if (!parts.config->services_directory.empty()) options.holds_return = Millis{60'000};
  options.membership = log.membership_at(initial.applied).value();
  options.snapshot = log.snapshot();
  options.log_first = log.first_index();
  // Count the entries in the log that are already applied, and estimate their size from the average
  // size of an entry.
  const consensus::Index all = log.last_index() - log.first_index() + 1;
  options.log_entries = std::min(all, initial.applied + 1 - log.first_index());
  options.log_bytes =
      log.usage().used_bytes / std::max<consensus::Index>(all, 1) * options.log_entries;
  options.version_changed = log.version_changed();
  options.retention = replica::retention_for(parts.config->storage_snapshot_entries,
                                             parts.config->storage_log_map_max);
  options.note_commit =
      std::bind_front(&store::CommitNote::write, std::make_shared<store::CommitNote>(*parts.store));
  options.log_writer = log_writer.get();
  options.copier = copier.get();
  return options;
}

replica::ReplicaOptions Node::Impl::replica_options() const {
  replica::ReplicaOptions options;
  options.initial = initial;
  options.cluster_clock = cluster_clock;
  options.driver.suspect = storage->suspect;
  options.driver.lost_writes =
      store::read_lost_writes(parts.store->directory(), parts.store->identity().incarnation);
  // A new cluster starts at the newest cluster version, if all members support it.
  options.driver.first_version = options.driver.version_max;
  options.driver.version_floor = record::version_floor;
  options.driver.release = parts.release;
  options.driver.upgrading = [shared = storage] { return shared->upgrading.load(); };
  options.driver.log_usage = [shared = storage, map_bytes = parts.config->storage_log_map_max] {
    return store::StoreUsage{shared->log_used, shared->log_bytes, map_bytes};
  };
  options.crash_dump = parts.config->data_directory + "/input-ring.dump";
  consensus::CoreOptions& core = options.driver.core;
  core.id = id();
  core.incarnation = parts.store->identity().incarnation;
  core.streams_rows = true;
  core.has_zone = !parts.config->node_zone.empty();
  core.priority = static_cast<std::uint8_t>(parts.config->node_priority);
  core.failback_ticks = ticks_of(parts.config->cluster_failback_delay);
  core.heartbeat_ticks = ticks_of(parts.config->raft_heartbeat);
  core.election_ticks_min = ticks_of(parts.config->raft_election_min);
  core.election_ticks_max = ticks_of(parts.config->raft_election_max);
  return options;
}

// Returns the specification of one supervisor, with a child for each of its needed rows.
kit::SupervisorSpec Node::Impl::children_of(Supervisor supervisor) {
  kit::SupervisorSpec spec;
  spec.name = component_of(supervisor);
  if (supervisor == Supervisor::node)
    spec.heartbeat = [shown = state, clock = parts.clock] {
      shown->supervised = clock->monotonic();
    };
  for (const Row& row : rows) {
    if (row.supervisor != supervisor || !row.needed) continue;
    kit::ChildSpec& child = spec.children.emplace_back();
    child.name = row.name;
    child.critical = row.critical;
    child.optional = row.optional;
    child.start = [this, &row](kit::StartContext& context) { return start_child(row, context); };
  }
  return spec;
}

// Starts the actor of `row`, and stores its handle in the row's slot.
Result<caf::actor> Node::Impl::start_child(const Row& row, kit::StartContext& context) {
  TRY_ASSIGN(caf::actor handle, row.start(Start{context, row.own_thread != nullptr}));
  row.slot.set(handle);
  // The gateway's inbox wakes the gateway with a message, which is lost if the gateway is not
  // running. A gateway that has just started is therefore woken here, in case requests are waiting.
  if (handle == gateway.get()) gateway.send(gateway::InboxFilled{});
  // Subscribe every running actor to its frames again. This is correct whichever actor has just
  // started, including the links actor, because a later subscription replaces an earlier one and a
  // stopped subscriber is dropped. The service host subscribes with an empty list of frames,
  // because it only needs to know which links are open.
  for (const Row& each : rows)
    if (const caf::actor who = each.slot.get();
        who && (!each.frames.empty() || who == service_host.get()))
      links.send(peer_link::Subscribe{who, each.frames});
  return handle;
}

// Starts the replication supervisor. The bootstrap actor calls this on its own thread, and calls it
// again after each of its restarts.
void Node::Impl::start_replication(ClusterId cluster) {
  links.send(peer_link::SetCluster{cluster});
  const std::lock_guard lock{supervisors_mutex};
  if (replication_supervisor || stopping) return;
  const store::LogStore& log = parts.store->log();
  // After a crash, the records return to their last checkpoint. Reapply the entries that the
  // previous run had noted as committed, unless that run found corrupted data (`met_damage`).
  if (!parts.store->met_damage())
    if (const auto applied = store::apply_noted_commits(*parts.store); !applied)
      return parts.fatal(applied.error());
  initial = parts.store->initial_state();
  // A node that found corrupted data is `suspect` until it has compared its data with the other
  // voters. A single voter has no other node to compare with.
  storage->suspect =
      parts.store->met_damage() && log.membership_at(log.last_index()).value().voters().size() > 1;
  // Assume that an upgrade is in progress until the upgrader actor has read the real state. The
  // applier keeps the data for a rollback meanwhile.
  storage->upgrading = parts.installation != nullptr;
  storage->on_trial = storage->upgrading && parts.installation->on_trial();
  if (storage->suspect)
    log_warn("node",
             "the previous run of this node stopped because of corrupted data. Before the node "
             "serves requests, it compares its data with the data of the other nodes");
  replication_supervisor =
      kit::spawn_detached_supervisor(system, children_of(Supervisor::replication));
  watch(replication_supervisor);
  state->formed = true;
}

// Ends the process if the supervisor `actor` exits before the node is stopped. The supervisor has
// then exhausted its restarts, and the process's service manager decides what happens next.
void Node::Impl::watch(const caf::actor& actor) {
  actor->attach_functor([shared = storage, end = parts.end](const caf::error& reason) {
    if (!shared->stopping) end(exit_internal, "the node cannot continue: " + kit::text_of(reason));
  });
}

}  // namespace mainstay::node
