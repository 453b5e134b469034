// Each tick calls manage(), which makes a pass with check_services() if a pass is due.
#include "actors/service_host/service_host.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <caf/send.hpp>
#include <fmt/format.h>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/service_host/instance.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/placement/epoch.hpp"
#include "runtime/cluster/placement/plan.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service_host {

namespace {

using placement::Placement;

constexpr Millis tick{100};
// A host with nothing to do ticks slowly, only to notice changes that send no event, such as edited
// definition files. The second interval applies if it has no definitions.
constexpr Millis settled_tick{500}, unused_tick{1'000};
constexpr Millis tick_distance_min{5};
// Even a host without definitions reads the placement rows this often.
constexpr Millis check_at_least_every{5'000};
constexpr Millis show_every{1'000};
// Each change of a service's reported progress costs a write, so a short lag is reported as 0.
constexpr Millis progress_every{2'000};
constexpr std::uint64_t reported_lag_seconds_min = 5;
constexpr Millis trim_every{60'000};
// How long the host waits for all its services to exit when the node stops.
constexpr Millis stop_max{1'500};
// A service that was asked to stop loses its access to the cluster after this time.
constexpr Millis close_after{5'000};
// The leader has this time to move a hung service before it starts again on the same node.
constexpr Millis move_wait{2'000};
// Hang detection uses this value for a service that does not set `answers_within`. The setting's
// default is unsuitable, because it says nothing about how long the service's handlers take. A
// silent service is first replaced after twice this time.
constexpr Millis assumed_answers_within{5 * 60'000};
// Each hung instance keeps its thread, so a node replaces a service only this many times.
constexpr std::ptrdiff_t hung_instances_max = 2;

std::string text_of_boot(BootId boot) {
  return fmt::format("{:016x}", boot.value);
}

bool is_silent(const kit::ChildStatus& status) {
  return status.state == kit::ChildState::not_answering ||
         status.state == kit::ChildState::not_started;
}

// Returns the status of the least healthy child, which represents an adapter's workers.
kit::ChildStatus worst_of(const std::vector<kit::ChildStatus>& children) {
  if (children.empty()) return {"", kit::ChildState::running, false, 0, 0, ""};
  return *std::ranges::max_element(children, {}, [](const kit::ChildStatus& child) {
    return std::tuple{is_silent(child), child.state != kit::ChildState::running, child.restarts};
  });
}

bool misses_collection(const HostParts& parts) {
  const auto view = parts.cluster->view();
  return view && std::ranges::any_of(parts.collections, [&view](const auto& collection) {
           return !(*view)->find_collection(collection.first);
         });
}

// Returns the command that declares a collection. A reserved hub collection is always redeclared,
// so that it matches the running release. Any other collection is declared only if it is absent,
// because users may have changed it.
record::Command provide_collection(const std::string& name, const std::string& declaration) {
  record::Condition condition;
  condition.must_be_absent = !name.starts_with(record::hub_prefix);
  return record::single(record::declare_rows(name, declaration).actions.front(), condition);
}

}  // namespace

ServiceHost::ServiceHost(caf::actor_config& config, HostParts parts)
    : caf::event_based_actor{config},
      parts_{std::move(parts)},
      boot_text_{text_of_boot(parts_.boot)},
      port_{*parts_.cluster, *parts_.clock, parts_.node_stopping},
      quarantines_{parts_.tables, parts_.node.value, parts_.crashes},
      links_{parts_.node.value, parts_.failback_delay} {
  ASSERT(parts_.hold_back || std::string_view{parts_.tables.placed} != placement::adapters.placed);
}

caf::behavior ServiceHost::make_behavior() {
  kit::route_errors(*this, parts_.name);
  set_exit_handler([this](const caf::exit_msg& request) { on_exit_request(request); });
  set_down_handler([this](const caf::down_msg& down) { on_down(down); });
  if (parts_.watches != nullptr)
    watch_ = parts_.watches->add(
        {parts_.tables.placed, parts_.tables.nodes, record::system_collection::collections,
         record::system_collection::homes},
        [self = address()] {
          if (const auto host = caf::actor_cast<caf::actor>(self))
            caf::anon_send(host, CheckSoon{});
        });
  send(this, HostTick{});
  return {
      [this](HostTick) { on_host_tick(); },
      [this](CheckSoon) { check_soon(); },
      [this](const peer_link::PeerUp& up) { on_link(up.node, up.boot, true); },
      [this](const peer_link::PeerDown& down) { on_link(down.node, down.boot, false); },
      [](const peer_link::PeerCongested&) {},
      [this](StopDeadline) { on_stop_deadline(); },
  };
}

void ServiceHost::on_host_tick() {
  if (quitting_) return quit_if_idle();
  // Ignore a timer that tick_at() has since superseded with an earlier one.
  if (*parts_.node_stopping || kit::now_of(*this) < next_tick_) return;
  last_tick_ = kit::now_of(*this);
  next_tick_ = MonotonicTime::max();
  if (watch_) watch_->is_armed = true;
  manage();
  tick_at(kit::now_of(*this) + pause());
}

void ServiceHost::on_link(NodeId node, BootId boot, bool is_open) {
  if (is_open)
    links_.on_opened({node.value, text_of_boot(boot)}, parts_.clock->monotonic());
  else
    links_.on_closed({node.value, text_of_boot(boot)}, parts_.clock->monotonic());
  check_soon();
}

void ServiceHost::check_soon() {
  next_check_ = {};
  if (watch_) tick_at(last_tick_ + tick_distance_min);
}

void ServiceHost::tick_at(MonotonicTime time) {
  if (time >= next_tick_) return;
  next_tick_ = time;
  delayed_send(this, std::max(std::chrono::ceil<Millis>(time - kit::now_of(*this)), Millis{0}),
               HostTick{});
}

Millis ServiceHost::pause() const {
  if (!watch_ || !is_settled_ || has_leader_work_ || !ending_.empty()) return tick;
  if (services_->empty()) return unused_tick;
  return role_.is_paired() ? tick : settled_tick;
}

void ServiceHost::manage() {
  for (const auto& [supervisor, ending] : ending_)
    if (parts_.clock->monotonic() >= ending.close_at) ending.instances->close();
  const cluster::Standing standing = parts_.cluster->standing();
  // The definitions are loaded even without a leader, because a deployment waits for their check.
  ServicesPtr current = parts_.services();
  if (!standing.started) return;
  const ServicesPtr before = std::exchange(services_, std::move(current));
  // A changed definition may need a standard collection that was deleted while it was empty.
  if (declared_ && services_ != before && misses_collection(parts_)) lacks_declarations_ = true;
  if (services_->empty()) parts_.on_announced();
  // After an error, such as a lost quorum, the next tick repeats the step.
  has_leader_work_ =
      parts_.leader_step && standing.leads && may_act_ && parts_.leader_step(port_).value_or(false);
  if (!must_check(standing)) return;
  show();
  // Publish on every pass, so that this node's API agrees with its row in the cluster.
  if (parts_.statuses) show_states();
  const auto checked = check_services(standing);
  show_quarantines();
  show_branches();
  if (*parts_.node_stopping) return;
  if (checked || standing.leader) parts_.on_announced();
  const std::string trouble = checked ? "" : to_string(checked.error());
  if (trouble != trouble_ && !trouble.empty())
    log_warn(parts_.name, "cannot manage the {}: {}", parts_.tables.many, trouble);
  trouble_ = trouble;
}

bool ServiceHost::must_check(const cluster::Standing& standing) {
  const MonotonicTime now = parts_.clock->monotonic();
  if (!standing.leads)
    leads_since_ = {};
  else if (leads_since_ == MonotonicTime{})
    leads_since_ = now;
  return !services_->empty() || !running_.empty() || !is_settled_ || (standing.leads && is_used_) ||
         now >= next_check_;
}

Result<void> ServiceHost::check_services(const cluster::Standing& standing) {
  is_settled_ = false;
  const bool postpones_moves = is_new_leader();
  if ((!declared_ || (lacks_declarations_ && may_act_)) && !services_->empty()) {
    TRY(declare_collections());
    declared_ = true;
  }
  std::vector<Start> starts;
  std::vector<record::Command> writes;
  {
    TRY_ASSIGN(const auto view, port_.view());
    is_used_ = view->find_collection(parts_.tables.nodes).has_value();
    next_check_ = parts_.clock->monotonic() + check_at_least_every;
    role_ = placement::region_role(*view);
    may_act_ = placement::may_act(*view, parts_.clock->wall());
    // quarantines_.update() needs a view that includes every write committed before this process
    // started. The commits in declare_collections() ensure that.
    writes = quarantines_.update(*view, defined_names());
    note_progress();
    starts = stop_and_start(*view, writes);
    show_node(*view, standing, writes);  // The row must follow the fences of stopped services.
    tend(*view, writes);
    place(*view, standing, writes);
    if (standing.leads) share_pauses(*view, writes);
    if (parts_.upkeep && standing.leads && may_act_ && parts_.clock->monotonic() >= next_upkeep_) {
      next_upkeep_ = parts_.clock->monotonic() + trim_every;
      for (record::Command& command : parts_.upkeep(*view)) writes.push_back(std::move(command));
    }
  }
  for (Start& one : starts) {
    // The command `first` is committed before the service starts. If that command changes the
    // service's placement row, the start waits for the next tick.
    const bool keeps_placement =
        std::ranges::count(one.first.actions, std::string_view{parts_.tables.placed},
                           &record::Action::collection) == 0;
    if (!one.first.actions.empty()) TRY(write(std::move(one.first)));
    if (keeps_placement) start(one);
  }
  for (record::Command& command : writes) TRY(write(std::move(command)));
  is_settled_ = starts.empty() && writes.empty() && !(postpones_moves && is_used_);
  return {};
}

// Commits a command. A conflict with another writer is no error, because the next tick retries.
Result<void> ServiceHost::write(record::Command command) {
  TRY_ASSIGN(const auto outcome, port_.commit(std::move(command)));
  if (outcome.refused && outcome.refused != Errc::precondition_failed)
    return fail(*outcome.refused, outcome.detail);
  return {};
}

// Declares the services' collections. Outside the primary region, this fails with wrong_region.
// That is not an error, because the services that run in both regions must still start.
Result<void> ServiceHost::declare_collections() {
  bool lacks_some = false;
  for (const auto& [name, declaration] : parts_.collections) {
    TRY_ASSIGN(const auto outcome, port_.commit(provide_collection(name, declaration)));
    if (outcome.refused == Errc::wrong_region)
      lacks_some = true;
    else if (outcome.refused && outcome.refused != Errc::precondition_failed)
      return fail(*outcome.refused, "collection '" + name + "': " + outcome.detail);
  }
  lacks_declarations_ = lacks_some;
  return {};
}

std::set<std::string> ServiceHost::defined_names() const {
  std::set<std::string> names;
  for (const ServicePtr& service : services_->usable) names.insert(service->name);
  for (const auto& [name, mistake] : services_->mistakes) names.insert(name);
  return names;
}

void ServiceHost::note_progress() {
  const MonotonicTime now = parts_.clock->monotonic();
  if (now < next_progress_) return;
  next_progress_ = now + progress_every;
  progress_.clear();
  for (const ServicePtr& service : services_->usable) {
    placement::Progress& progress = progress_[service->name] = service->progress();
    if (progress.lag_seconds < reported_lag_seconds_min) progress.lag_seconds = 0;
  }
}

void ServiceHost::show() {
  const MonotonicTime now = parts_.clock->monotonic();
  if (now < next_show_) return;
  next_show_ = now + show_every;
  ask_states();
  const auto view = port_.view();
  if (!view) return;
  std::uint64_t needed = 0;
  for (const ServicePtr& service : services_->usable) {
    service->show(**view);
    const std::uint64_t from = service->needs_log_from(**view);
    if (from != 0) needed = needed == 0 ? from : std::min(needed, from);
  }
  parts_.hold_log(needed);
}

void ServiceHost::ask_states() {
  for (const auto& [name, running] : running_)
    request(running.supervisor, show_every, kit::ListChildren{})
        .then([this, name = name, supervisor = running.supervisor.address()](
                  const kit::ChildList& list) { on_list(name, supervisor, list); },
              [](const caf::error&) {});
}

void ServiceHost::on_list(const std::string& service, const caf::actor_addr& supervisor,
                          const kit::ChildList& list) {
  const auto at = running_.find(service);
  if (at == running_.end() || at->second.supervisor.address() != supervisor) return;
  Running& running = at->second;
  running.children = list.children;
  const kit::ChildStatus before = std::exchange(running.status, worst_of(list.children));
  kit::ChildStatus& status = running.status;
  status.name = service;
  if (running.instances->is_held && is_silent(status)) status.state = kit::ChildState::running;
  const MonotonicTime now = parts_.clock->monotonic();
  const std::uint64_t commits = running.instances->commits;
  // Waiting for the cluster is not a hang, because the service would wait on any node.
  const bool may_wait =
      running.instances->commits_in_flight > 0 || !parts_.cluster->standing().leader;
  if (std::exchange(running.commits, commits) != commits || may_wait || !is_silent(status))
    running.active_at = now;
  // After a failure or a hang, the previous state stays visible until the restarted instance
  // responds.
  if (before.state == kit::ChildState::failed
          ? status.state != kit::ChildState::running
          : is_silent(before) && status.state == kit::ChildState::starting)
    status.state = before.state;
  if (status.state != before.state || status.restarts != before.restarts) check_soon();
  if (now - running.active_at > past_[service].backoff.patience(running.answers_within))
    on_hung(service);
}

void ServiceHost::on_hung(const std::string& service) {
  const MonotonicTime now = parts_.clock->monotonic();
  FailureBackoff& backoff = past_[service].backoff;
  backoff.on_failed(now, "it stopped responding on this node");
  if (has_too_many_hung(service)) return;
  log_error(parts_.name,
            "{} '{}' does not respond and is being replaced. Its thread stays until its current "
            "call returns",
            parts_.tables.one, service);
  backoff.on_replaced();
  const Running& running = running_.at(service);
  running.instances->close();
  failed_[service] = {now + move_wait, running.status};
  stop(service);
  check_soon();
}

bool ServiceHost::has_too_many_hung(const std::string& service) const {
  return std::ranges::count_if(ending_, [&service](const auto& one) {
           return one.second.service == service && one.second.instances->is_closed();
         }) >= hung_instances_max;
}

std::string ServiceHost::declines(const record::StateReader& view, const Service& service) const {
  if (service.everywhere) return {};
  if (std::string own = service.declines(view); !own.empty()) return own;
  const auto running = running_.find(service.name);
  if (running != running_.end() && running->second.status.state == kit::ChildState::running)
    return {};
  if (has_too_many_hung(service.name))
    return "earlier instances still hang on this node. Restart the node to end their threads";
  const auto past = past_.find(service.name);
  return past == past_.end() ? "" : past->second.backoff.declines(parts_.clock->monotonic());
}

void ServiceHost::reset_failures_if_changed(const ServicePtr& service, const Placement& placed) {
  FailureHistory& past = past_[service->name];
  if (past.service != service) failed_.erase(service->name);
  if (past.service != service || past.prefer != placed.prefer || placed.paused)
    past = {service, placed.prefer};
}

void ServiceHost::tend(const record::StateReader& view, std::vector<record::Command>& writes) {
  const MonotonicTime now = parts_.clock->monotonic();
  const bool rarely = now >= next_trim_;
  if (rarely) next_trim_ = now + trim_every;
  for (const auto& [name, running] : running_) {
    record::Command command;
    command.actions = running.service->tend(view, rarely);
    if (command.actions.empty()) continue;
    command.checks.push_back(placement::check_of(parts_.tables, name, running.epoch));
    writes.push_back(std::move(command));
  }
}

void ServiceHost::stop_undefined() {
  std::vector<std::string> undefined;
  for (const auto& [name, running] : running_)
    if (std::none_of(services_->usable.begin(), services_->usable.end(),
                     [&name = name](const ServicePtr& one) { return one->name == name; }))
      undefined.push_back(name);
  for (const std::string& name : undefined) {
    running_.at(name).service->leave();
    stop(name);
  }
  const auto is_undefined = [this](const auto& one) {
    return std::ranges::find(services_->usable, one.first, &Service::name) ==
           services_->usable.end();
  };
  std::erase_if(failed_, is_undefined);
  std::erase_if(past_, is_undefined);
}

std::optional<std::uint64_t> ServiceHost::local_epoch(
    const record::StateReader& view, const Service& service,
    const std::optional<Placement>& placed) const {
  if (quarantines_.reasons().contains(service.name)) return std::nullopt;
  if (placed && placed->paused) return std::nullopt;
  // For sharded actors, pausing the first shard, which has the definition's name, pauses all.
  if (const std::string first = placement::definition_name(service.name);
      first != service.name && placement::find_placement(view, parts_.tables, first).paused)
    return std::nullopt;
  // A service that runs only in the primary region must not run if this region may not run
  // services, if collections are still undeclared, or if the service is paused for both regions.
  if (!placement::runs_in_both_regions(service.kind) &&
      (!may_act_ || lacks_declarations_ ||
       has_shared_pause(view, role_, parts_.tables, service.name)))
    return std::nullopt;
  // A service that runs on every node has the epoch 0.
  if (service.everywhere) return 0;
  if (!placed || placed->node != parts_.node.value || placed->boot != boot_text_)
    return std::nullopt;
  return placed->epoch;
}

record::Version ServiceHost::term_of(const Service& service) const {
  return placement::runs_in_both_regions(service.kind) ? 0 : role_.term;
}

bool ServiceHost::is_ending(const Service& service, std::uint64_t epoch) const {
  return std::any_of(ending_.begin(), ending_.end(), [&service, epoch](const auto& one) {
    return one.second.service == service.name && one.second.epoch == epoch &&
           !(service.everywhere && one.second.instances->is_closed());
  });
}

std::vector<ServiceHost::Start> ServiceHost::stop_and_start(const record::StateReader& view,
                                                            std::vector<record::Command>& writes) {
  std::vector<Start> starts;
  const placement::Tables& tables = parts_.tables;
  const MonotonicTime now = parts_.clock->monotonic();
  stop_undefined();
  for (const ServicePtr& service : services_->usable) {
    std::optional<Placement> placed;
    if (const auto value = record::find_value(view, tables.placed, service->name))
      if (auto row = placement::placement_of(tables, *value)) placed = *std::move(row);
    reset_failures_if_changed(service, placed.value_or(Placement{}));
    const std::optional<std::uint64_t> epoch = local_epoch(view, *service, placed);
    const auto running = running_.find(service->name);
    // Stop the service if its assignment, its definition or the region's term has changed.
    if (running != running_.end() &&
        (epoch != running->second.epoch || running->second.service != service ||
         running->second.term != term_of(*service))) {
      if (!epoch) service->leave();
      stop(service->name);
    }
    const auto failed = failed_.find(service->name);
    if (!epoch && failed != failed_.end()) {
      service->leave();
      failed_.erase(failed);
    }
    // A service that has not failed needs no delay, so it always counts as due.
    const bool is_restart_due =
        !failed_.contains(service->name) || now >= failed_.at(service->name).again;
    if (!epoch || !is_restart_due || running_.contains(service->name)) continue;
    // An earlier instance could still write. A higher epoch makes the cluster reject its writes.
    if (is_ending(*service, *epoch)) {
      // A service that runs on every node has no epoch, so wait until the old instance is closed.
      if (service->everywhere) continue;
      placed->epoch += 1;
      placed->since = time_text(parts_.clock->wall());
      writes.push_back(
          record::guarded_put(view, tables.placed, service->name, to_value(tables, *placed)));
      continue;
    }
    Start& one = starts.emplace_back();
    one.service = service;
    one.epoch = *epoch;
    one.releases = placed ? placed->releases : 0;
    one.first.actions = service->prepare(view);
    if (!service->everywhere)
      one.first.checks.push_back(placement::check_of(tables, service->name, *epoch));
  }
  return starts;
}

void ServiceHost::start(const Start& what) {
  const ServicePtr& service = what.service;
  const std::uint64_t epoch = what.epoch;
  log_info(parts_.name, "starting {} '{}' (epoch {})", parts_.tables.one, service->name, epoch);
  ServiceEpoch service_epoch{epoch, stopping_};
  service_epoch.term = term_of(*service);
  if (parts_.crashes != nullptr)
    service_epoch.suspect = parts_.crashes->running(service->name, what.releases);
  Running running;
  running.instances = service_epoch.instances = std::make_shared<Instances>(live_children_);
  kit::SupervisorSpec spec = service->supervise(service_epoch);
  if (!spec.children.empty()) running.answers_within = spec.children.front().answers_within;
  if (!service->has_answer_limit()) running.answers_within = assumed_answers_within;
  running.active_at = parts_.clock->monotonic();
  const auto spawn_with = parts_.threads ? kit::spawn_detached_supervisor : kit::spawn_supervisor;
  running.supervisor = spawn_with(system(), std::move(spec));
  running.service = service;
  running.epoch = epoch;
  running.term = service_epoch.term;
  running.status.name = service->name;
  running.status.state = kit::ChildState::starting;
  // A service that has failed keeps that status until the restarted instance is running.
  if (const auto failed = failed_.extract(service->name)) running.status = failed.mapped().status;
  monitor(running.supervisor);
  running_[service->name] = std::move(running);
}

void ServiceHost::stop(const std::string& service) {
  const auto at = running_.find(service);
  if (at == running_.end()) return;
  log_info(parts_.name, "stopping {} '{}' (epoch {})", parts_.tables.one, service,
           at->second.epoch);
  ending_.emplace(at->second.supervisor.address(),
                  Ending{service, at->second.epoch, at->second.instances,
                         parts_.clock->monotonic() + close_after});
  caf::anon_send_exit(at->second.supervisor, caf::exit_reason::user_shutdown);
  running_.erase(at);
}

void ServiceHost::on_down(const caf::down_msg& down) {
  ending_.erase(down.source);
  for (auto at = running_.begin(); at != running_.end(); ++at) {
    if (at->second.supervisor.address() != down.source) continue;
    const std::string why = kit::text_of(down.reason);
    log_warn(parts_.name,
             "{} '{}' stopped: {}. Restarting it in {} ms unless it moves to another node",
             parts_.tables.one, at->first, why, parts_.again_after.count());
    Failed& failed = failed_[at->first];
    failed.again = parts_.clock->monotonic() + parts_.again_after;
    failed.status = at->second.status;
    failed.status.state = kit::ChildState::failed;
    failed.status.last_end = why;
    // A failure without a leader does not count, because it would have happened on any node.
    if (parts_.cluster->standing().leader)
      past_[at->first].backoff.on_failed(parts_.clock->monotonic(),
                                         "it failed on this node: " + well_formed(why));
    running_.erase(at);
    break;
  }
  if (quitting_) return quit_if_idle();
  check_soon();
}

void ServiceHost::quit_if_idle() {
  if (!ending_.empty()) return;
  if (*live_children_ == 0) return quit(caf::exit_reason::user_shutdown);
  delayed_send(this, tick, HostTick{});
}

// Stops the services and waits for them, because they use objects that are destroyed next.
void ServiceHost::on_exit_request(const caf::exit_msg& request) {
  if (!kit::is_normal(request.reason)) return quit(request.reason);
  quitting_ = true;
  *stopping_ = true;
  while (!running_.empty()) stop(std::string{running_.begin()->first});
  delayed_send(this, stop_max, StopDeadline{});
  quit_if_idle();
}

// Gives up waiting for the services. A call cannot be interrupted, and a hanging call must not
// delay the node's shutdown. This is safe, because a service's successor must already cope with its
// being killed at any point.
void ServiceHost::on_stop_deadline() {
  for (const auto& [supervisor, ending] : ending_)
    log_warn(parts_.name,
             "{} '{}' is still busy and did not stop in time. The node shuts down without waiting "
             "for it",
             parts_.tables.one, ending.service);
  if (parts_.left_behind != nullptr) *parts_.left_behind = true;
  quit(caf::exit_reason::user_shutdown);
}

// Stops the remaining supervisors whatever the exit reason is, because no other actor has their
// handles.
void ServiceHost::on_exit() {
  *stopping_ = true;
  parts_.on_announced();  // A host that fails must not keep its node from becoming ready.
  for (const auto& [name, running] : running_)
    caf::anon_send_exit(running.supervisor, caf::exit_reason::user_shutdown);
  running_.clear();
}

}  // namespace mainstay::service_host
