// On each tick, poll_plan() reads the plan and takes these steps:
//
//   1. It tells the storage actors whether they must keep the data for a rollback.
//   2. follow_plan() restarts this node if the plan assigns another release to it.
//   3. rehearse() and watch_workloads() test the target release.
//   4. publish_status() writes this node's row.
//   5. advance_plan() moves the plan forward, on the leader only.
//   6. compare_answers() and measure() compare the two releases.
//
// The actor works with these types from other files:
//
//   Plan           The upgrade from the release `from` to the release `to`. The first `moved`
//                  nodes in `order` must run `to`.
//   Installation   Checks the releases on this host, and selects the release that starts next.
//   Choice         That selection, with the release on trial and the last failed release.
//   Host           One node's row. `self_` is this node's.
//   Facts          The state of all nodes, from which upgrade::next() computes the next step.
//   Rehearser      Lets the target release replay a copy of this node's log.
//   WorkloadWatch  Detects services and adapters that the upgrade has stopped from working.
//   ShadowReader   Sends the same API reads to both releases, and compares the responses.
//   Prober         Measures latency and memory use. One period's result is a "window".
#include "actors/upgrade/upgrader.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "actors/kit/errors.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/log.hpp"
#include "runtime/operations/upgrade/progress.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::upgrader {

namespace {

constexpr Millis tick{250};
// A shorter period of unreadiness is not reported, because elections and snapshot installations
// cause such periods.
constexpr Millis unready_max{10'000};
// How long a restarted node waits for its links. This is several times the longest pause between
// two connection attempts.
constexpr Millis links_wait_max{10'000};
constexpr Millis silent_after{5'000};
// A node counts as lost after this much silence. It is longer than a release on trial may take to
// become ready, so that the node's own, more specific report arrives first.
constexpr Millis lost_after{60'000};
// A node that has just become the leader waits this long before it advances the plan.
constexpr Millis leader_grace{700};
constexpr Millis watch_workloads_every{1'000};
constexpr Millis read_max{1'000};
// The timeout and retry interval for changing the cluster version. The change is slow, because
// counting the records that would lose data reads all records.
constexpr Millis set_version_max{10'000}, set_version_again{5'000};
// A node on trial rolls back after this long without a leader, because the release on trial may be
// the cause.
constexpr Millis no_leader_max{60'000};
constexpr const char* no_space_for_snapshot =
    "there is not enough free disk space for the snapshot that a rollback would need. Free as "
    "much space as the record store takes, and run the upgrade again";

Millis between(MonotonicTime from, MonotonicTime to) {
  return std::chrono::duration_cast<Millis>(to - from);
}

// Returns a randomized tick interval. Probes at a fixed interval would always coincide with the
// same periodic work, and with different work after a restart, which would bias the comparison.
Millis irregular_tick() {
  const auto mean = static_cast<std::uint64_t>(tick.count());
  return Millis{sys::system_random().between(mean / 2, mean * 3 / 2)};
}

}  // namespace

Upgrader::Upgrader(caf::actor_config& config, Parts parts)
    : event_based_actor{config},
      parts_{std::move(parts)},
      port_{*parts_.backend, *parts_.clock, parts_.node_stopping},
      prober_{*parts_.backend, *parts_.clock, parts_.node},
      shadow_reader_{*parts_.backend, port_, *parts_.clock, parts_.node},
      leader_seen_{parts_.clock->monotonic()} {
  ASSERT(parts_.checks != nullptr);
  self_.node = parts_.node.value;
}

caf::behavior Upgrader::make_behavior() {
  kit::route_errors(*this, "upgrader");
  self_.release = parts_.installation->release();
  send(this, UpgradeTick{});
  return {[this](UpgradeTick) { on_upgrade_tick(); }};
}

void Upgrader::on_exit() {
  rehearser_.reset();
}

void Upgrader::on_upgrade_tick() {
  if (leaving_ || *parts_.node_stopping) return;
  // Once the node has latency measurements (`windows`), its ticks are randomized, so that the
  // probes do not always coincide with the same periodic work.
  delayed_send(this, self_.windows.empty() ? tick : irregular_tick(), UpgradeTick{});
  check_readiness();
  const cluster::Standing standing = parts_.backend->standing();
  if (standing.draining) return;
  const MonotonicTime now = parts_.clock->monotonic();
  if (standing.leader) leader_seen_ = now;
  if (between(leader_seen_, now) > no_leader_max) return return_alone();
  if (!standing.started || !standing.leader || !is_up_to_date()) return;
  const auto polled = poll_plan();
  const std::string trouble = polled ? "" : to_string(polled.error());
  if (trouble != trouble_ && !trouble.empty()) log_warn("upgrader", "{}", trouble);
  trouble_ = trouble;
}

// Returns true once a read barrier has succeeded. Before that, the node may still be replaying its
// log and would see outdated plans.
bool Upgrader::is_up_to_date() {
  if (!*up_to_date_)
    parts_.backend->read_barrier({}, parts_.clock->monotonic() + read_max,
                                 [seen = up_to_date_](const Result<void>& read) {
                                   if (read) *seen = true;
                                 });
  return *up_to_date_;
}

void Upgrader::check_readiness() {
  const auto checks = parts_.backend->readiness();
  const MonotonicTime now = parts_.clock->monotonic();
  const bool ready = std::all_of(checks.begin(), checks.end(),
                                 [](const cluster::Check& check) { return check.ok; });
  if (!ready) {
    serves_since_ = {};
    if (unready_since_ == MonotonicTime{}) unready_since_ = now;
    if (between(unready_since_, now) > unready_max) self_.ready_since = 0;
    return;
  }
  unready_since_ = {};
  if (self_.ready_since != 0) return;
  if (serves_since_ == MonotonicTime{}) {
    serves_since_ = now;
    succeeded_or_log(parts_.installation->record_ready());
  }
  // The leader cannot see links between followers, but the next step of an upgrade needs them. The
  // node therefore reports itself ready only once it has all its links, or has waited long enough
  // for them.
  const bool linked =
      std::ranges::all_of(parts_.backend->cluster().members, &cluster::MemberView::connected);
  if (linked || between(serves_since_, now) > links_wait_max)
    self_.ready_since = sys::millis_of(parts_.clock->wall());
}

std::optional<json::Value> Upgrader::row(const std::string& key) const {
  const auto found = parts_.backend->look_up(upgrade::rows, key);
  if (!found || !found->record || found->record->tombstone) return std::nullopt;
  const auto value = json::parse(found->record->value.view());
  return value ? std::optional{*value} : std::nullopt;
}

Result<void> Upgrader::poll_plan() {
  std::optional<upgrade::Plan> plan;
  if (const auto value = row(upgrade::plan_key)) {
    TRY_ASSIGN(plan, upgrade::plan_of(*value));
  }
  const std::uint64_t wall = sys::millis_of(parts_.clock->wall());
  const upgrade::Health health =
      upgrade::health_of(plan, upgrade::facts_of(parts_.backend->cluster(), {}), wall,
                         parts_.backend->check_current().has_value());
  // The gauge is 1 while the upgrade has a problem or a cluster version waits to be finalized.
  if (health.state != upgrade::Health::State::unknown)
    parts_.metrics->upgrade_waits.set(!health.problem.empty() || health.version_to_finalize ? 1
                                                                                            : 0);
  parts_.storage->upgrading = plan && plan->is_open();
  const upgrade::Choice choice = parts_.installation->choice();
  parts_.storage->on_trial = choice.trial == self_.release;
  // `upgrade_ahead` tells the applier that this node has yet to switch, and needs a snapshot for a
  // rollback.
  parts_.storage->upgrade_ahead = plan && plan->is_open() && self_.release == plan->from &&
                                  plan->state != upgrade::State::returning;
  if (plan) follow_plan(*plan, choice);
  if (leaving_) return {};
  if (plan) take_windows_over(*plan);
  if (plan) rehearse(*plan);
  if (plan && between(workloads_watched_, parts_.clock->monotonic()) >= watch_workloads_every)
    succeeded_or_log(watch_workloads(*plan));
  TRY(publish_status(plan));
  if (!plan || !plan->is_open()) return {};
  TRY(advance_plan(*plan));
  auto compared = compare_answers(*plan);
  measure(*plan);  // This comes last, so that the work above does not delay the probes.
  return compared;
}

// Switches this node to the release that the plan assigns to it. A plan that has ended still
// applies to a node on trial, which may have missed the end. A plan is ignored if the running
// release is neither its source nor its target, as can happen after a restore.
void Upgrader::follow_plan(const upgrade::Plan& plan, const upgrade::Choice& choice) {
  const std::string release = plan.release_for(parts_.node.value);
  const bool on_trial = choice.trial == self_.release;
  if (plan.state == upgrade::State::checking || release.empty()) return;
  if (self_.release != plan.from && self_.release != plan.to) return;
  if (!plan.is_open() && !on_trial) return;
  if (release == self_.release) {
    // Make the running release permanent, which ends its trial. This is due when the plan has
    // ended. It is also due if this plan upgrades from the release that is still on trial here. In
    // that case, this node has missed the end of the previous plan.
    if (!plan.is_open() || (on_trial && release == plan.from))
      succeeded_or_log(parts_.installation->choose(release));
    return;
  }
  // Do not switch again to a release whose trial has failed on this node.
  if (release == choice.failed) return;
  const auto accepted = parts_.installation->check(release);
  self_.problem = accepted ? "" : accepted.error().message;
  if (!accepted) return;
  // A switch to the target release is a trial. It waits until the data for a rollback is ready.
  const bool as_trial = release == plan.to;
  if (as_trial && parts_.storage->rollback_point != storage::RollbackPoint::ready) return;
  if (as_trial && !succeeded_or_log(announce_leaving(plan))) return;
  // `on_trial` means that this node could still be rolled back from the target release. While it is
  // set, the applier makes no further snapshot for the upgrade.
  if (as_trial) parts_.storage->on_trial = true;
  const std::uint64_t applied = parts_.backend->cluster().applied;
  if (succeeded_or_log(as_trial ? parts_.installation->choose_for_trial(release, applied)
                                : parts_.installation->choose(release)))
    leave();
}

// Marks this node as not ready before it restarts, on condition that the plan is unchanged. A
// rollback therefore sees that this node is restarting, and does not restart another node at the
// same time.
Result<void> Upgrader::announce_leaving(const upgrade::Plan& plan) {
  const Error changed{Errc::conflict,
                      "the upgrade plan changed while this node was preparing to restart"};
  record::Command command;
  {
    TRY_ASSIGN(const auto view, port_.view());
    const auto value = record::find_value(*view, upgrade::rows, upgrade::plan_key);
    if (!value || upgrade::plan_of(*value).value_or(upgrade::Plan{}) != plan)
      return Failure{changed};
    command.checks = record::guarded_put(*view, upgrade::rows, upgrade::plan_key, *value).checks;
  }
  upgrade::Host away = self_;
  away.ready_since = 0;
  command.actions.push_back(
      record::put_action(upgrade::rows, upgrade::node_key(self_.node), to_value(away)));
  TRY_ASSIGN(const auto outcome, port_.commit(std::move(command)));
  if (outcome.refused == Errc::precondition_failed) return Failure{changed};
  if (outcome.refused) return fail(*outcome.refused, outcome.detail);
  return {};
}

// Returns whether `change` succeeded, and logs the error if it did not.
bool Upgrader::succeeded_or_log(const Result<void>& change) {
  if (!change) log_warn("upgrader", "{}", to_string(change.error()));
  return change.has_value();
}

void Upgrader::leave() {
  log_info("upgrader", "this node is restarting to switch from release {} to another release",
           self_.release);
  leaving_ = true;
  parts_.start_again();
}

// Rolls a node on trial back to the previous release without waiting for the plan. This is safe,
// because until the upgrade ends, the cluster writes only data that the previous release can read.
void Upgrader::return_alone() {
  if (parts_.installation->choice().trial != self_.release) return;
  const auto value = row(upgrade::plan_key);
  const auto plan = value ? upgrade::plan_of(*value) : upgrade::Plan{};
  if (plan && !plan->is_open()) return;
  if (succeeded_or_log(parts_.installation->give_up("the node found no leader for one minute")))
    leave();
}

// Reloads this node's latency measurements (`windows`) from its row after a restart. They are kept
// until the next upgrade, so that operators can compare the releases.
void Upgrader::take_windows_over(const upgrade::Plan& plan) {
  if (!plan.is_open() || plan.window() == Millis{} || !self_.windows.empty()) return;
  if (const auto stored = row(upgrade::node_key(parts_.node.value)))
    if (const auto host = upgrade::host_of(*stored); host && host->answered == plan.number) {
      // `answered` is the number of the last plan that this node has checked. Without it,
      // publish_status() would treat this plan as unchecked and discard the measurements.
      self_.answered = host->answered;
      self_.windows = host->windows;
    }
}

void Upgrader::measure(const upgrade::Plan& plan) {
  if (plan.window() == Millis{}) return;
  // Once all nodes have been upgraded, there is nothing left to compare.
  if (plan.state != upgrade::State::checking && plan.state != upgrade::State::moving) return;
  // Each window holds the measurements of one period, and only the latest are kept. During a long
  // pause, further windows would displace the earlier windows that the report uses as its baseline.
  if (plan.paused && self_.windows.size() >= upgrade::windows_kept) return;
  auto window = prober_.probe(plan.window(), self_.release);
  if (!window) return;
  window->leads = parts_.backend->standing().leads;
  self_.windows.push_back(*std::move(window));
  if (self_.windows.size() > upgrade::windows_kept) self_.windows.erase(self_.windows.begin());
}

// Starts or polls the rehearsal, in which the target release replays a copy of this node's log.
// Only the node that switches next runs it, once per plan. The result is stored in `self_`.
void Upgrader::rehearse(const upgrade::Plan& plan) {
  const bool is_due = plan.state == upgrade::State::rehearsing && self_.rehearsed != plan.number &&
                      plan.order[plan.moved] == parts_.node.value;
  if (self_.rehearsed != plan.number) self_.rehearsal_note.clear();
  if (!is_due) return rehearser_.reset();
  if (!rehearser_)
    rehearser_.emplace(*parts_.store, *parts_.storage, *parts_.installation, plan.to, plan.watch);
  const auto entries = rehearser_->outcome();
  self_.rehearsal_note = rehearser_->note();
  if (!entries) return;
  self_.rehearsed = plan.number;
  self_.problem = *entries ? "" : entries->error().message;
  if (*entries)
    log_info("upgrader",
             "release {} passed the upgrade rehearsal with the same state as the running release "
             "(log entries applied: {})",
             plan.to, **entries);
  if (!self_.rehearsal_note.empty()) log_warn("upgrader", "{}", self_.rehearsal_note);
}

// Checks that services and adapters keep working. Downgrades are not checked, because a downgrade
// may be the way out of an emergency.
Result<void> Upgrader::watch_workloads(const upgrade::Plan& plan) {
  if (plan.state > upgrade::State::moving || !upgrade::is_older(plan.from, plan.to)) return {};
  workloads_watched_ = parts_.clock->monotonic();
  std::optional<record::Command> update;
  {
    TRY_ASSIGN(const auto view, port_.view());
    update =
        workloads_.observe(*view, plan, *parts_.checks, workloads_watched_, parts_.clock->wall());
  }
  return update ? write(*std::move(update)) : Result<void>{};
}

// Runs the shadow reads, which compare the API responses of the two releases. They are possible
// only while the last node in the plan's order still runs the old release. That node asks, and the
// upgraded nodes answer.
Result<void> Upgrader::compare_answers(const upgrade::Plan& plan) {
  if (!plan.shadow_reads || plan.state != upgrade::State::moving || plan.moved == plan.order.size())
    return {};
  if (self_.release == plan.to) return shadow_reader_.answer(plan);
  if (plan.order.back() != parts_.node.value || !self_.differs.empty()) return {};
  TRY_ASSIGN(self_.differs, shadow_reader_.ask(plan));
  return {};
}

// Brings this node's status (`self_`) up to date, and stores it in the cluster.
Result<void> Upgrader::publish_status(const std::optional<upgrade::Plan>& plan) {
  if (plan && plan->state == upgrade::State::checking && self_.answered != plan->number) {
    // This is the node's first look at this plan, so it checks the target release. A stored failure
    // belongs to an earlier upgrade and is cleared.
    TRY(parts_.installation->forget_failure());
    const auto accepted = parts_.installation->check(plan->to);
    self_.answered = plan->number;
    self_.problem = accepted ? "" : accepted.error().message;
    self_.differs.clear();
    self_.windows.clear();
  }
  const upgrade::Choice choice = parts_.installation->choice();
  self_.installed = parts_.installation->installed();
  self_.stored = parts_.backend->cluster().cluster_version_stored;
  const auto point = parts_.storage->upgrade_ahead ? parts_.storage->rollback_point.load()
                                                   : storage::RollbackPoint::ready;
  // `preparing` reports that the snapshot for a rollback is still being made. A lack of disk space
  // for that snapshot is reported in `problem`, unless `problem` already holds another problem.
  self_.preparing = point == storage::RollbackPoint::missing;
  if (self_.problem.empty() || self_.problem == no_space_for_snapshot)
    self_.problem = point == storage::RollbackPoint::no_space ? no_space_for_snapshot : "";
  self_.failed = choice.failed;
  self_.why = choice.why;
  if (plan && self_.release == plan->to && !workloads_.fault(*plan).empty()) {
    self_.failed = self_.release;
    self_.why = workloads_.fault(*plan);
  }
  // Every start of the release on trial after the first means that it had exited unexpectedly.
  self_.lost_starts =
      choice.trial == self_.release ? std::max<std::uint64_t>(choice.starts, 1) - 1 : 0;
  return write_self();
}

Result<void> Upgrader::write_self() {
  const json::Value value = to_value(self_);
  const std::string key = upgrade::node_key(parts_.node.value);
  if (const auto stored = row(key); stored && *stored == value) return {};
  if (!declared_) {
    TRY(write(record::declare_rows(upgrade::rows, upgrade::declaration)));
    declared_ = true;
  }
  return write(record::single(record::put_action(upgrade::rows, key, value)));
}

Result<void> Upgrader::write(record::Command command) {
  TRY_ASSIGN(const auto outcome, port_.commit(std::move(command)));
  if (outcome.refused && outcome.refused != Errc::precondition_failed)
    return fail(*outcome.refused, outcome.detail);
  return {};
}

// Collects the state of all nodes for the leader's decision. A node is `silent` after a short time
// without a response, and `lost` after a long time.
upgrade::Facts Upgrader::facts() {
  const cluster::ClusterView view = parts_.backend->cluster();
  const MonotonicTime now = parts_.clock->monotonic();
  std::vector<upgrade::Host> hosts;
  for (const cluster::MemberView& member : view.members)
    if (const auto value = row(upgrade::node_key(member.id.value)))
      if (auto host = upgrade::host_of(*value)) hosts.push_back(*std::move(host));
  upgrade::Facts facts = upgrade::facts_of(view, std::move(hosts));
  facts.silent.clear();
  for (const cluster::MemberView& member : view.members) {
    if (member.active || member.id == parts_.node || !heard_.contains(member.id))
      heard_[member.id] = now;
    const Millis silence = between(heard_[member.id], now);
    if (silence > silent_after) facts.silent.push_back(member.id.value);
    if (silence > lost_after) facts.lost.push_back(member.id.value);
  }
  for (const upgrade::Host& host : facts.hosts) {
    // A node is listed as unready if it responds but has been failing its readiness checks for a
    // long time. A silent node is not listed.
    const bool excused = host.ready_since != 0 ||
                         std::count(facts.silent.begin(), facts.silent.end(), host.node) > 0;
    if (excused || !ready_seen_.contains(host.node)) ready_seen_[host.node] = now;
    if (between(ready_seen_[host.node], now) > upgrade::trial_ready_max + links_wait_max)
      facts.unready.push_back(host.node);
  }
  return facts;
}

// Moves the plan to its next step once the nodes are ready for it. Only the leader does this. If
// two nodes both believe that they lead, the version check on the plan's record prevents
// conflicting writes.
Result<void> Upgrader::advance_plan(const upgrade::Plan& plan) {
  const MonotonicTime now = parts_.clock->monotonic();
  if (!parts_.backend->standing().leads) {
    leads_since_ = {};
    heard_.clear();
    ready_seen_.clear();
    return {};
  }
  if (leads_since_ == MonotonicTime{}) leads_since_ = now;
  if (between(leads_since_, now) < leader_grace) return {};
  const upgrade::Facts seen = facts();
  if (const auto version = upgrade::next_version(plan, seen)) return set_version(plan, *version);
  version_asked_ = {};
  if (plan.state == upgrade::State::lowering) {
    TRY_ASSIGN(const bool has_more, parts_.checks->downgrade_records(port_, seen.version));
    if (has_more) return {};
  }
  const std::uint64_t wall = sys::millis_of(parts_.clock->wall());
  const auto further = upgrade::next(plan, seen, wall);
  if (!further) return {};
  // Before the next node switches or the last step ends, all services and adapters must work. A
  // downgrade never waits for them, because it may be the way out of their failure.
  if (further->moved > plan.moved || further->state == upgrade::State::soaking) {
    TRY(watch_workloads(plan));
    if (!workloads_.is_settled(plan)) return {};
  }
  return change(
      [&seen, wall](const upgrade::Plan& current) { return upgrade::next(current, seen, wall); });
}

// Tries to change the cluster version. A failure is stored in the plan, where operators can see it.
Result<void> Upgrader::set_version(const upgrade::Plan& plan, record::ClusterVersion version) {
  const MonotonicTime now = parts_.clock->monotonic();
  if (version_asked_ != MonotonicTime{} && between(version_asked_, now) < set_version_again)
    return {};
  version_asked_ = now;
  api::AdminCommand command;
  command.kind = api::AdminCommand::Kind::set_version;
  command.version = version;
  command.accept_loss = plan.accept_loss;
  const auto promise = std::make_shared<std::promise<Result<std::string>>>();
  auto answer = promise->get_future();
  parts_.backend->administer(
      std::move(command), parts_.clock->monotonic() + set_version_max,
      [promise](Result<std::string> done) { promise->set_value(std::move(done)); });
  const auto set =
      cluster::answer_of(answer, set_version_max + Millis{1'000}, *parts_.node_stopping);
  const std::string why = set ? "" : set.error().message;
  return change([&plan, &why](const upgrade::Plan& current) -> std::optional<upgrade::Plan> {
    if (current.state != plan.state || current.why == why) return std::nullopt;
    upgrade::Plan updated = current;
    updated.why = why;
    updated.cause = upgrade::Plan::Cause::other;
    return updated;
  });
}

// Applies `to` to the stored plan. The plan is read again, because an operator may have changed it.
Result<void> Upgrader::change(
    const std::function<std::optional<upgrade::Plan>(const upgrade::Plan&)>& to) {
  std::optional<upgrade::Plan> further;
  record::Command command;
  {
    TRY_ASSIGN(const auto view, port_.view());
    const auto value = record::find_value(*view, upgrade::rows, upgrade::plan_key);
    if (!value) return {};
    TRY_ASSIGN(const upgrade::Plan current, upgrade::plan_of(*value));
    further = to(current);
    if (!further) return {};
    command = record::guarded_put(*view, upgrade::rows, upgrade::plan_key, to_value(*further));
  }
  log_info("upgrader",
           "the upgrade from {} to {} is in the state '{}' ({} of {} nodes are assigned to the new "
           "release){}",
           further->from, further->to, to_string(further->state), further->moved,
           further->order.size(), further->why.empty() ? "" : ": " + further->why);
  return write(std::move(command));
}

}  // namespace mainstay::upgrader
