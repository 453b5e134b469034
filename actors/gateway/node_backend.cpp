// `parts_.view` is the Raft replica's last published state, whereas view() opens a read view of the
// records. `parts_.storage` holds the applier's progress. The functions report through `done`,
// which the gateway calls later if the request goes into its inbox.
#include "actors/gateway/node_backend.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/record/fences.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/needs_space.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/schema/schema_cost.hpp"
#include "runtime/replication/replica/participation.hpp"
#include "runtime/replication/replica/version_change.hpp"
#include "runtime/replication/requests/command_bytes.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::gateway {

namespace {

constexpr Millis leader_contact_max{500};
constexpr Millis view_age_max{5000};  // The replica normally publishes its view every 50 ms.
// The liveness check fails after this long without progress. Even a slow node applies an entry
// within this time.
constexpr Millis apply_stall_max{60'000};
// The limit on pending writes is in bytes. A write also costs time for schema validation, which is
// estimated in steps of about 10 ns. Each step counts as this many extra bytes, so that the applier
// never has more than about half a second of validation queued.
constexpr std::size_t bytes_per_step = 2;
static_assert(bytes_per_step * record::schema_steps_max < limits::gateway_buffer_bytes_max);

// Returns this node's role for the cluster view. A "stranger" is not in the membership.
std::string role_of(const replica::View& view) {
  const NodeId self = view.status.id;
  const consensus::Member* member = view.status.membership.find(self);
  if (!view.member) return "stranger";
  if (member->role == consensus::MemberRole::learner) return "learner";
  return std::string{to_string(view.status.role)};
}

api::MemberView member_view(const consensus::Member& member, const replica::View& view) {
  api::MemberView out;
  out.id = member.id;
  out.incarnation = member.incarnation;
  out.voter = member.role == consensus::MemberRole::voter;
  out.peer_address = member.peer_address;
  out.api_address = member.api_address;
  const auto peer = view.connected.find(member.id);
  out.connected = member.id == view.status.id || peer != view.connected.end();
  if (peer != view.connected.end()) out.cluster_version_max = peer->second;
  for (const consensus::MemberStatus& status : view.status.members) {
    if (status.id != member.id) continue;
    out.active = status.recently_active;
    out.match = status.match;
    out.applied = status.applied;
  }
  out.takes_part = std::ranges::count(view.participation.members_taking_part, member.id) != 0;
  out.space_needed = std::ranges::count(view.participation.members_space_needed, member.id) != 0;
  return out;
}

// Copies the release, protocol version and clock offset from the link to this member.
void add_link(api::MemberView& member, const peer_link::LinkStatus& links) {
  for (const peer_link::LinkReport& link : links.links) {
    if (link.node != member.id) continue;
    member.release = link.release;
    member.protocol = link.protocol;
    member.clock_offset_ms = link.clock_offset_ms;
  }
}

api::ActorView actor_view(const kit::ChildStatus& child) {
  return {child.name, std::string{to_string(child.state)}, child.restarts, child.last_end};
}

std::uint64_t behind_leader(const replica::View& view, consensus::Index applied) {
  const consensus::Index commit = std::max(view.participation.leader_commit, view.status.commit);
  return commit - std::min(commit, applied);
}

api::Check formed_check(const NodeState& state) {
  // A restored node already has its cluster ID, so `formed` is true even while it waits for the
  // other restored nodes. That wait is therefore checked first.
  if (const auto wait = state.restore_wait.get(); !wait->empty()) return {"formed", false, *wait};
  if (state.formed) return {"formed", true, ""};
  return {"formed", false, "waiting for the cluster to form"};
}

api::Check catch_up_check(const replica::View& view, consensus::Index applied,
                          const std::string& snapshot_problem) {
  // Without a leader this check passes, because the readiness check "leader" already fails.
  if (!view.status.leader) return {"applied", true, ""};
  const replica::Participation& own = view.participation;
  if (!own.caught_up && own.leader_commit == 0)
    return {"applied", false, "the leader has not reported its commit index yet"};
  if (!own.caught_up && own.needs_snapshot && !snapshot_problem.empty())
    return {"applied", false, "the last snapshot transfer failed: " + snapshot_problem};
  return {"applied", own.caught_up,
          fmt::format("{}committed log entries not applied yet: {}",
                      own.needs_snapshot ? "the node is fetching a snapshot; " : "",
                      behind_leader(view, applied))};
}

requests::WriteClass class_of(api::WriteSize size) {
  return size == api::WriteSize::bulk ? requests::WriteClass::bulk : requests::WriteClass::small;
}

// A transaction with more actions is bulk work, however few bytes it has.
constexpr std::size_t small_actions_max = 32;

// The last eighth of the gateway's capacity is reserved for reads and for writes other than bulk
// writes.
bool has_room_for_bulk(const Admission& admission) {
  return admission.requests() < limits::gateway_requests_max / 8 * 7 &&
         admission.bytes() < limits::gateway_buffer_bytes_max / 8 * 7;
}

// Returns whether a command belongs in the queue for control writes. These are:
//
//   - fences, which cancel an earlier write whose outcome is unknown
//   - region commands that need no disk space
//   - writes to Mainstay's own collections, whose names start with "_" or "hub-"
//
// Clients can write to those collections only through the administrative routes.
bool is_control(const record::Command& command) {
  if (command.kind == record::CommandKind::region) return !record::needs_space(command);
  if (command.actions.empty()) return command.kind == record::CommandKind::fence;
  return std::ranges::all_of(command.actions, [](const record::Action& action) {
    return action.collection.starts_with('_') || action.collection.starts_with(record::hub_prefix);
  });
}

// Explains why a node below the lowest cluster version (record::version_floor) does not serve.
std::string below_floor_text() {
  return fmt::format(
      "this node serves no requests until its data has cluster version {} or later. A leader of "
      "this release raises the version by itself. If the leader runs release 0.9.0, run `mainstay "
      "upgrade finalize`",
      record::version_floor);
}

}  // namespace

Result<void> NodeBackend::admit_write(api::WriteSize size) {
  if (!parts_.admission->is_full(class_of(size))) return {};
  return Failure{reject_write()};
}

Error NodeBackend::reject_write() {
  parts_.metrics->requests_busy.add();
  const std::lock_guard lock{overload_mutex_};
  overload_.rejected(parts_.clock->monotonic());
  return Backend::reject_write();
}

void NodeBackend::submit(record::Command command, MonotonicTime deadline,
                         std::function<void(Result<record::Outcome>)> done) {
  submit_as(requests::WriteClass::hosted, std::move(command), deadline, std::move(done));
}

void NodeBackend::submit_for_client(api::WriteSize size, record::Command command,
                                    MonotonicTime deadline,
                                    std::function<void(Result<record::Outcome>)> done) {
  submit_as(class_of(size), std::move(command), deadline, std::move(done));
}

void NodeBackend::submit_as(requests::WriteClass sender, record::Command command,
                            MonotonicTime deadline,
                            std::function<void(Result<record::Outcome>)> done) {
  if (auto allowed = may_serve(); !allowed) return done(Failure{std::move(allowed).error()});
  if (parts_.clock->monotonic() >= deadline)
    return done(fail(Errc::deadline_exceeded,
                     "the write timed out while it was waiting for earlier requests"));
  const auto forecast = costs_.forecast(
      command,
      {[this](const auto& collection, const auto& key) { return look_up(collection, key); },
       [this](const auto& operation) { return is_known(operation); }});
  if (!forecast) return done(Failure{forecast.error()});
  if (forecast->refused) return done(*forecast->refused);
  enqueue(sender, std::move(command), forecast->steps, deadline, std::move(done));
}

// Queues a small write without blocking, and returns true. This fast path never rejects a command.
// It returns false instead, and the caller then uses the normal path, which reports any error.
bool NodeBackend::submit_briefly(record::Command& command, MonotonicTime deadline,
                                 std::function<void(Result<record::Outcome>)>& done) {
  const record::Applied applied{
      [this](const auto& collection, const auto& key) { return glance(collection, key); }, nullptr};
  if (command.kind == record::CommandKind::region) return false;
  if (!may_serve() || parts_.clock->monotonic() >= deadline || !costs_.is_free(command, applied))
    return false;
  enqueue(requests::WriteClass::small, std::move(command), 0, deadline, std::move(done));
  return true;
}

// Chooses the write's queue, applies the overload limits, and passes the write to the gateway.
// `sender` is the queue that the caller asks for. `steps` is the estimated number of schema
// validation steps for the command.
void NodeBackend::enqueue(requests::WriteClass sender, record::Command command, std::size_t steps,
                          MonotonicTime deadline,
                          std::function<void(Result<record::Outcome>)> done) {
  constexpr auto bulk = requests::WriteClass::bulk;
  auto queue = is_control(command) ? requests::WriteClass::control : sender;
  if (queue == requests::WriteClass::small && command.actions.size() > small_actions_max) {
    queue = bulk;
    if (parts_.admission->is_full(bulk)) return done(Failure{reject_write()});
  }
  if (queue == bulk && !has_room_for_bulk(*parts_.admission)) return done(Failure{reject_write()});
  const std::size_t weight = requests::bytes_of(command) + steps * bytes_per_step;
  if (!parts_.admission->enter(weight)) {
    parts_.metrics->requests_busy.add();
    return done(
        fail(Errc::busy, "this node is overloaded: too many requests are waiting. Retry later"));
  }
  parts_.inbox->push(WriteRequest{std::move(command), weight, parts_.clock->monotonic(), deadline,
                                  std::move(done), queue});
}

bool NodeBackend::is_known(const std::string& operation) {
  const auto shown = view();
  return shown && record::find_outcome(**shown, operation).has_value();
}

void NodeBackend::read_barrier(cluster::ReadNeed need, MonotonicTime deadline,
                               std::function<void(Result<void>)> done) {
  if (auto allowed = may_serve(); !allowed) return done(std::move(allowed));
  // A local read never waits. A session read waits until this node has applied the revision
  // `need.at_least`. A linearizable read goes to the gateway as a ReadRequest.
  if (need.level == cluster::ReadLevel::local) return done({});
  const bool session = need.level == cluster::ReadLevel::session;
  if (session && need.at_least <= parts_.storage->revision) return done({});
  if (!parts_.admission->enter(0)) {
    parts_.metrics->requests_busy.add();
    return done(
        fail(Errc::busy, "this node is overloaded: too many requests are waiting. Retry later"));
  }
  const MonotonicTime now = parts_.clock->monotonic();
  if (!session) return parts_.inbox->push(ReadRequest{now, deadline, std::move(done)});
  auto reached = [done = std::move(done)](Result<record::Revision> revision) {
    if (revision) return done({});
    done(Failure{std::move(revision).error()});
  };
  // A RevisionRequest waits for a revision above its first argument, hence `at_least - 1`. `false`
  // means that it is not a change feed, so it fails at the deadline.
  parts_.inbox->push(RevisionRequest{need.at_least - 1, false, now, deadline, std::move(reached)});
}

void NodeBackend::wait_revision(record::Revision after, MonotonicTime deadline,
                                std::function<void(Result<record::Revision>)> done) {
  if (auto allowed = may_serve(); !allowed) return done(Failure{std::move(allowed).error()});
  if (parts_.state->draining)
    return done(
        fail(Errc::not_ready, "this node is draining or stopping. Connect to another node"));
  const record::Revision newest = parts_.storage->revision;
  // On a busy node the change feeds are rate-limited (paced). A feed then waits for the gateway
  // even if a newer revision exists.
  if (newest > after && !parts_.admission->are_feeds_paced()) return done(newest);
  if (!parts_.admission->enter_feed()) {
    parts_.metrics->requests_busy.add();
    return done(
        fail(Errc::busy,
             "this node is overloaded: too many change feed requests are waiting. Retry later"));
  }
  parts_.inbox->push(
      RevisionRequest{after, true, parts_.clock->monotonic(), deadline, std::move(done)});
}

Result<std::shared_ptr<const record::StateReader>> NodeBackend::view() {
  TRY(may_serve());
  TRY_ASSIGN(auto view, parts_.store->records().read());
  std::shared_ptr<const store::ReadView> owner = std::move(view);
  return std::shared_ptr<const record::StateReader>{owner, &owner->state()};
}

Result<record::Lookup> NodeBackend::look_up(const std::string& collection, const std::string& key) {
  TRY(may_look_up(collection));
  return parts_.store->records().look_up(collection, key);
}

Result<record::Lookup> NodeBackend::glance(const std::string& collection, const std::string& key) {
  TRY(may_look_up(collection));
  return parts_.store->records().glance(collection, key);
}

record::Revision NodeBackend::revision() {
  return parts_.storage->revision;
}

cluster::Standing NodeBackend::standing() {
  const auto view = parts_.view->get();
  apply_stall(
      // This call starts the timer that detects a stalled applier, and its result is not needed.
      // The service host calls standing() on every tick, so the timer starts even if no health
      // probes arrive.
      *view);
  cluster::Standing out;
  out.started =
      parts_.state->formed && view->leader_contact != MonotonicTime{} && !is_below_floor();
  out.draining = parts_.state->draining;
  out.self = parts_.node;
  out.leader = view->status.leader;
  out.leads = out.leader == out.self && role_of(*view) == "leader";
  out.cluster_version = parts_.storage->version;
  out.clock_difference_ms = view->clock.difference_ms;
  out.active.push_back(out.self);
  // Draining members do not count as active. A member whose applier has stalled cannot keep its
  // status in the records up to date, so it also reports itself to the leader as draining.
  for (const consensus::MemberStatus& member : view->status.members)
    if (member.id != out.self && member.recently_active && !member.draining)
      out.active.push_back(member.id);
  return out;
}

void NodeBackend::administer(api::AdminCommand command, MonotonicTime deadline,
                             std::function<void(Result<std::string>)> done) {
  if (auto allowed = may_serve(); !allowed) return done(Failure{std::move(allowed).error()});
  if (command.kind == api::AdminCommand::Kind::set_version) {
    // If the cluster already has the requested version, the request succeeds here. The checks below
    // skip an unchanged version, so a request that was forwarded to the leader would be unchecked.
    if (command.version == parts_.storage->version)
      return done(fmt::format("the cluster has version {}", command.version));
    if (auto allowed = check_version_change(command.version); !allowed)
      return done(Failure{std::move(allowed).error()});
  }
  if (command.kind == api::AdminCommand::Kind::set_version && !command.accept_loss) {
    const auto plan = plan_version(command.version);
    if (!plan) return done(Failure{plan.error()});
    if (plan->lossy > 0)
      return done(
          fail(Errc::conflict,
               fmt::format(
                   "changing to cluster version {} would lose data in {} of the stored "
                   "records and their old versions. To allow the loss, set 'accept_loss' to true",
                   command.version, plan->lossy)));
  }
  parts_.administer(std::move(command), deadline, std::move(done));
}

Result<void> NodeBackend::check_version_change(record::ClusterVersion to) {
  TRY(record::check_floor(to));
  TRY_ASSIGN(const auto state, view());
  return record::check_regions_allow(*state, to);
}

Result<api::VersionPlan> NodeBackend::plan_version(std::uint32_t to) {
  api::VersionPlan plan;
  plan.obstacles = replica::obstacles(*parts_.view->get(), to);
  const record::ClusterVersion from = parts_.storage->version;
  if (from == to) return plan;
  TRY(check_version_change(to));
  TRY_ASSIGN(const auto state, view());
  const record::Counters counters = state->counters();
  plan.rows = counters.live_records + counters.tombstones + counters.history;
  plan.lossy = record::count_lossy(*state, parts_.forms, from, to);
  return plan;
}

api::ClusterView NodeBackend::cluster() {
  const auto view = parts_.view->get();
  const auto overview = parts_.overview->get();
  const store::Identity& identity = parts_.store->identity();
  api::ClusterView out;
  out.formed = parts_.state->formed;
  out.self = parts_.node;
  out.incarnation = identity.incarnation;
  out.boot = parts_.boot;
  out.draining = parts_.state->draining;
  out.disk_free_bytes = parts_.storage->disk_free;
  out.disk_total_bytes = parts_.storage->disk_total;
  out.disk_low = parts_.storage->disk_low;
  out.release = parts_.release;
  out.zone = parts_.zone;
  out.priority = parts_.priority;
  out.fsync_ms = overview->fsync_ms;
  out.log_bytes = parts_.storage->log_bytes;
  out.record_bytes = parts_.storage->record_bytes;
  out.queue_depth = parts_.admission->requests();
  out.peer_certificate_expires = overview->links.certificate_expires_unix;
  out.api_certificate_expires = parts_.state->api_certificate_expires;
  for (const kit::ChildStatus& child : overview->actors) out.actors.push_back(actor_view(child));
  if (parts_.services) {
    const auto services = parts_.services->get();  // This keeps the list alive during the loop.
    for (const kit::ChildStatus& service : *services) out.actors.push_back(actor_view(service));
  }
  out.log_holds = parts_.storage->holds.all();
  out.role = "forming";
  if (!out.formed) return out;
  out.cluster = identity.cluster;
  out.role = role_of(*view);
  out.leader = view->status.leader;
  out.term = view->status.term;
  out.clock = view->clock;
  out.applied = parts_.storage->applied;
  // The applier may be ahead of the commit index that the replica last published.
  out.commit = std::max(view->status.commit, out.applied);
  out.apply_lag = out.commit - out.applied;
  out.behind_leader = behind_leader(*view, out.applied);
  out.voters = view->participation.voters;
  out.voters_taking_part = view->participation.voters_taking_part;
  out.takes_part = view->participation.takes_part;
  out.space_needed = view->participation.space_needed;
  out.revision = parts_.storage->revision;
  out.cluster_version = parts_.storage->version;
  out.cluster_version_stored = parts_.store->needed_version();
  out.checked_index = view->checked_index;
  out.hashes_agree = view->hashes_agree;
  out.quarantined = view->quarantined;
  out.lost_writes = view->lost_writes;
  out.log_conflict = view->status.conflict && !view->quarantined;
  for (const consensus::Member& member : view->status.membership.members) {
    api::MemberView& one = out.members.emplace_back(member_view(member, *view));
    if (member.id != parts_.node) {
      add_link(one, overview->links);
      continue;
    }
    one.release = parts_.release;
    one.protocol = wire::protocol_version_max;
    one.applied = std::max(one.applied, out.applied);
  }
  add_zones(out, overview->links);
  return out;
}

Millis NodeBackend::apply_stall(const replica::View& view) {
  const std::lock_guard lock{stall_mutex_};
  const MonotonicTime now = parts_.clock->monotonic();
  const std::uint64_t applied = parts_.storage->applied;
  // The node applies nothing on purpose while it waits for a snapshot or while its data is in
  // doubt. Such a pause is not a stall.
  const bool paused_on_purpose = view.participation.needs_snapshot || view.quarantined ||
                                 view.no_majority || !view.lost_writes.empty() ||
                                 parts_.storage->suspect;
  if (paused_on_purpose || view.status.commit <= applied) {
    stalled_since_.reset();
    return Millis{0};
  }
  if (!stalled_since_ || applied != stalled_at_) stalled_since_ = now;
  stalled_at_ = applied;
  return std::chrono::duration_cast<Millis>(now - *stalled_since_);
}

std::vector<api::Check> NodeBackend::liveness() {
  if (!parts_.state->formed) return {{"replica", true, "waiting for the cluster to form"}};
  const auto view = parts_.view->get();
  const MonotonicTime published = view->published;
  if (published == MonotonicTime{}) return {{"replica", true, "starting"}};
  const auto age = std::chrono::duration_cast<Millis>(parts_.clock->monotonic() - published);
  std::vector<api::Check> checks;
  checks.push_back(
      {"replica", age < view_age_max, "last active " + std::to_string(age.count()) + " ms ago"});
  if (const Millis stall = apply_stall(*view); stall >= apply_stall_max)
    checks.push_back({"applier", false,
                      fmt::format("no committed log entry has been applied for {} s. Check this "
                                  "node's disk, and restart the node",
                                  stall.count() / 1000)});
  if (const MonotonicTime last = parts_.state->supervised;
      last != MonotonicTime{} && parts_.clock->monotonic() - last > std::chrono::minutes{1})
    checks.push_back({"supervisor", false,
                      "the node's supervisor has been silent for a minute. Restart the node"});
  return checks;
}

std::vector<api::Check> NodeBackend::readiness() {
  const auto view = parts_.view->get();
  const auto contact =
      std::chrono::duration_cast<Millis>(parts_.clock->monotonic() - view->leader_contact);
  std::vector<api::Check> checks;
  checks.push_back(formed_check(*parts_.state));
  checks.push_back(
      {"member", view->member, view->member ? "" : "this node is not a member of the cluster yet"});
  const bool has_contact = view->status.leader && contact < leader_contact_max;
  const std::string leader = "node " + to_string(view->status.leader);
  checks.push_back({"leader", has_contact,
                    has_contact           ? leader
                    : view->status.leader ? "no recent contact with the leader, " + leader
                                          : "no leader is known"});
  checks.push_back(
      catch_up_check(*view, parts_.storage->applied, *parts_.state->snapshot_problem.get()));
  if (const auto problem = parts_.state->snapshot_problem.get();
      !checks.back().ok && view->participation.needs_snapshot && !problem->empty())
    checks.push_back({"snapshot", false, *problem});
  // A learner does not count towards a quorum. It reports not ready, so that a rolling restart does
  // not rely on it.
  if (view->member && !view->status.membership.is_voter(parts_.node))
    checks.push_back({"voter", false, "this node is a learner and has not become a voter yet"});
  // `suspect` means that this node has found corrupted data. `no_majority` means that the nodes'
  // state hashes differ and no hash has a majority.
  const bool suspect = parts_.storage->suspect;
  checks.push_back({"integrity", !view->quarantined && !view->no_majority && !suspect,
                    !view->lost_writes.empty() ? view->lost_writes
                    : view->quarantined
                        ? "this node's data has diverged from the majority of the nodes"
                    : suspect ? "this node found corrupted data and is waiting until its data has "
                                "been compared with the other nodes"
                              : ""});
  // Without a leader, the check "leader" already fails, and the advice would not help.
  if (has_contact && is_below_floor()) checks.push_back({"version", false, below_floor_text()});
  checks.push_back(
      {"serving", !parts_.state->draining, parts_.state->draining ? "the node is draining" : ""});
  // Until the node has registered its services and adapters with the cluster, a command that names
  // one of them would fail with not_found.
  if (parts_.state->announcing_services || parts_.state->announcing_adapters)
    checks.push_back(
        {"announced", false,
         has_contact ? "the node is still registering its services and adapters with the cluster"
                     : "the node needs a leader to register its services and adapters"});
  return checks;
}

Result<void> NodeBackend::check_current() {
  const auto view = parts_.view->get();
  const auto lag = parts_.clock->monotonic() - view->participation.current_as_of;
  if (lag <= replica::CatchUp::lag_to_leave) return {};
  return fail(Errc::not_ready,
              fmt::format("this node may be missing recent changes, because it {}. Connect to "
                          "another node",
                          view->status.leader ? "has fallen behind the leader"
                                              : "has no contact with a leader"));
}

void NodeBackend::measure_readiness() {
  const auto view = parts_.view->get();
  metrics::NodeMetrics& gauges = *parts_.metrics;
  gauges.ready.set(std::ranges::all_of(readiness(), &api::Check::ok) ? 1 : 0);
  gauges.entries_behind_leader.set(
      static_cast<double>(behind_leader(*view, parts_.storage->applied)));
}

void NodeBackend::measure() {
  measure_readiness();
  measure_quorum();
  measure_zones();
  measure_region();
  const std::lock_guard lock{overload_mutex_};
  parts_.metrics->overload.set(overload_.seconds(parts_.clock->monotonic()));
}

metrics::Samples NodeBackend::samples(std::span<const std::string_view> names) {
  measure();
  return parts_.metrics->registry.samples(names);
}

void NodeBackend::metrics(MonotonicTime deadline, std::function<void(Result<std::string>)> done) {
  measure();
  parts_.metrics_text(deadline, std::move(done));
}

// Generates an idempotency key. The key is unique, because the boot ID is chosen at random at every
// start and the counter only increases.
std::string NodeBackend::make_operation_id() {
  // The time lets a fence prove that the outcome has not expired. The last part is random.
  // Otherwise a client that has seen one ID could predict the next ID and block that operation with
  // a fence command.
  return fmt::format("~t{:012x}{:08x}{:016x}", sys::millis_of(parts_.clock->wall()),
                     next_operation_.fetch_add(1) & 0xffff'ffff, sys::system_random().next());
}

// Works like may_serve(), except that two kinds of nodes may still read access tokens. One holds
// writes that the cluster has lost, and the other is below the lowest cluster version. They need
// the tokens to authenticate requests for their status and metrics.
Result<void> NodeBackend::may_look_up(const std::string& collection) const {
  if (collection != record::system_collection::tokens) return may_serve();
  if (!parts_.view->get()->lost_writes.empty()) return {};
  return check_data_trusted();
}

Result<void> NodeBackend::may_serve() const {
  TRY(check_data_trusted());
  if (is_below_floor()) return fail(Errc::not_ready, below_floor_text());
  return {};
}

Result<void> NodeBackend::check_data_trusted() const {
  if (!parts_.state->formed) return fail(Errc::not_ready, "this node has not joined a cluster yet");
  if (parts_.storage->suspect)
    return fail(Errc::not_ready,
                "this node found corrupted data and is waiting until its data has been compared "
                "with the other nodes. Send the request to another node");
  const auto view = parts_.view->get();
  if (!view->lost_writes.empty())
    return fail(Errc::not_ready,
                "this node serves no requests because it holds acknowledged writes that the rest "
                "of the cluster has lost. Send the request to another node, and run `mainstay "
                "doctor`");
  if (view->quarantined)
    return fail(Errc::not_ready,
                "this node serves no requests because its data has diverged from the majority of "
                "the nodes. Send the request to another node");
  return {};
}

}  // namespace mainstay::gateway
