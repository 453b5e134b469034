// A batch of changes passes through these steps:
//
//   1. A FollowTick makes follow_feed() ask the Follower for the next step. It creates `batch_`
//      and sends the changes to this actor's own mailbox.
//   2. The service's handler processes them. commit(), submit() and view() note any rejection or
//      outage in `batch_`.
//   3. finish() commits the service's writes together with its position in the feed, and
//      schedules the next FollowTick.
//
// If the service throws instead, the actor exits and on_failure() tells the Follower. The Follower
// survives the restart and delivers the changes again. An Obstacle classifies a failure, for
// example as the fault of a change, of the setup, or of a temporary outage.
#include "actors/service_host/hosted.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include <caf/send.hpp>

#include "actors/kit/errors.hpp"
#include "actors/service_host/instance.hpp"
#include "actors/service_host/temporary_error.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/metrics/families.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::service_host {

namespace {

// An idle service checks for changes at least this often.
constexpr Millis rest_max{10'000};
// Changes that arrive within this time are delivered as one batch.
constexpr Millis batch_delay{3};
// The delay before another attempt after the change feed could not be read.
constexpr Millis again_after{1'000};
constexpr Millis same_rejection_logged_every{60'000};

std::shared_ptr<Instances> instances_of(const ServiceEpoch& epoch) {
  if (epoch.instances) return epoch.instances;
  return std::make_shared<Instances>(std::make_shared<std::atomic<std::size_t>>(0));
}

// Returns the fence, the conditions that are added to each write of the service. They fail once the
// service has been reassigned (its epoch has changed) or the other region has taken over (the term
// has changed). MUTANT() is false, except in test builds that plant a bug on purpose.
std::vector<record::RecordCheck> fence_of(const Definition& definition, const ServiceEpoch& epoch) {
  std::vector<record::RecordCheck> fence;
  if (!definition.everywhere && !MUTANT(fence_without_epoch))
    fence.push_back(placement::check_of(placement::services, definition.name, epoch.number));
  if (epoch.term != 0 && !MUTANT(fence_without_term))
    fence.push_back(placement::check_of_term(epoch.term));
  return fence;
}

// Rejects a write to the time collection, whose rows decide when data expires.
Result<void> check_time_untouched(const record::Command& command) {
  if (std::ranges::count(command.actions, std::string_view{record::system_collection::time},
                         &record::Action::collection) == 0)
    return {};
  return fail(Errc::invalid_argument,
              "a service cannot write to the system collection '_time', which holds the cluster "
              "time and the retention window");
}

Result<void> check_kind(const record::Command& command, const Definition& sender) {
  if (command.kind != record::CommandKind::region || sender.kind == "region") return {};
  return fail(Errc::invalid_argument,
              "only a service of the kind 'region' can send commands that control the regions");
}

// Returns a rejected outcome if the command is malformed, for example if it has an empty key. The
// size limit for clients does not apply, because a service may fill an entire log entry.
std::optional<record::Outcome> rejection_of_malformed(const record::Command& command,
                                                      const Definition& sender) {
  auto valid = check_time_untouched(command);
  if (valid) valid = check_kind(command, sender);
  if (valid) valid = record::validate(command);
  if (valid) return std::nullopt;
  std::size_t bytes = 0;
  for (const record::Action& action : command.actions) bytes += action.value.size();
  if (valid.error().code == Errc::too_large && bytes <= limits::batch_bytes_max)
    return std::nullopt;
  record::Outcome outcome;
  outcome.refused = valid.error().code;
  outcome.detail = valid.error().message;
  return outcome;
}

// Returns the error in an outcome, or nothing if the command was applied.
std::optional<Error> error_of(const Result<record::Outcome>& outcome) {
  if (!outcome) return outcome.error();
  if (outcome->refused) return Error{*outcome->refused, outcome->detail};
  return std::nullopt;
}

// Returns whether the write itself was refused. A failed condition or an outage does not count.
bool is_rejection(const Result<record::Outcome>& outcome) {
  if (outcome) return outcome->refused && outcome->refused != Errc::precondition_failed;
  return outcome.error().code == Errc::invalid_argument || outcome.error().code == Errc::too_large;
}

std::vector<std::string> collections_written_by(const record::Command& command) {
  std::set<std::string> names;
  for (const auto& action : command.actions) names.insert(action.collection);
  for (const auto& balance : command.balances) names.insert(balance.collection);
  return {names.begin(), names.end()};
}

// Returns the author to record with the service's writes. For durable actors, this is only the
// actor kind, because one commit holds the turns of several actors.
Bytes author_of_service(const Definition& definition) {
  using record::AuthorKind;
  return record::encode_author({definition.runs_actors() ? AuthorKind::actor : AuthorKind::service,
                                placement::definition_name(definition.name)});
}

}  // namespace

std::shared_ptr<Follower> make_follower(const Definition& definition, const HostedParts& parts,
                                        std::shared_ptr<Health> health) {
  return std::make_shared<Follower>(definition.name, definition.everywhere ? parts.node.value : 0,
                                    *parts.clock, std::move(health));
}

Hosted::Hosted(caf::actor_config& config, std::shared_ptr<const Definition> definition,
               ServiceEpoch epoch, HostedParts parts, std::shared_ptr<Health> health,
               std::shared_ptr<Follower> follower)
    : service::Self{config},
      definition_{std::move(definition)},
      epoch_{std::move(epoch)},
      parts_{std::move(parts)},
      health_{health ? std::move(health) : std::make_shared<Health>()},
      follower_{follower ? std::move(follower) : make_follower(*definition_, parts_, health_)},
      port_{*parts_.cluster, *parts_.clock, epoch_.stopping},
      instances_{instances_of(epoch_)},
      instance_{std::make_shared<Instance>(
          Instance::Parts{parts_.cluster, fence_of(*definition_, epoch_), instances_,
                          // A service from a user's library may hang, so its Instance gets extra
                          // safeguards.
                          !definition_->library.empty(), author_of_service(*definition_),
                          definition_->name},
          address())} {
  instances_->begin(instance_);
}

caf::behavior Hosted::make_behavior() {
  kit::route_errors(*this, definition_->name);
  catch_temporary_errors();
  supervise_children();
  set_default_handler([this](caf::scheduled_actor*,
                             caf::message_view& unknown) -> caf::result<caf::message> {
    log(LogLevel::error, "dropped a message of unknown type: " + caf::to_string(unknown.content()));
    return caf::sec::unexpected_message;
  });
  follower_->on_start();
  life_ = definition_->made_by.make(*this);
  return life_->make_behavior();
}

// Installs an exception handler for service::TemporaryError. Other exceptions go to the previously
// installed handler.
void Hosted::catch_temporary_errors() {
  set_exception_handler([this, otherwise = exception_handler_](
                            caf::scheduled_actor* self, std::exception_ptr& thrown) -> caf::error {
    try {
      std::rethrow_exception(thrown);
    } catch (const service::TemporaryError& error) {
      const std::string reason = std::string{"temporary failure: "} + error.what();
      log(LogLevel::warn, reason);
      if (batch_) batch_->obstacle = Obstacle::external;
      return kit::failure(reason);
    } catch (...) {
      return otherwise(self, thrown);
    }
  });
}

// Marks the thread as running this service, so that a crash is attributed to it. All of the
// service's code runs inside resume(), including its constructor and its destructor.
caf::resumable::resume_result Hosted::resume(caf::execution_unit* unit, std::size_t messages_max) {
  const sys::RunningAs running{epoch_.suspect};
  return service::Self::resume(unit, messages_max);
}

// Intercepts the host's own messages, which share the mailbox with the service's messages.
caf::invoke_message_result Hosted::consume(caf::mailbox_element& element) {
  auto& content = element.content();
  if (consume_end_of_child(content)) return caf::invoke_message_result::consumed;
  if (content.match_elements<FollowTick>()) {
    on_follow_tick();
    return caf::invoke_message_result::consumed;
  }
  if (batch_ && content.match_elements<service::Changes>()) batch_->is_received = true;
  if (content.match_elements<service::Submitted>())
    on_submitted(content.get_as<service::Submitted>(0));
  if (batch_ && content.match_elements<service::Reached>() &&
      !content.get_as<service::Reached>(0).reached)
    batch_->met_outage = true;
  const auto result = service::Self::consume(element);
  if (const auto handled = std::exchange(timer_, std::nullopt)) health_->on_timer_handled(*handled);
  return result;
}

Millis Hosted::on_timer_due(const std::string& timer) {
  const Millis backoff = health_->timer_backoff(parts_.clock->monotonic(), timer);
  if (backoff <= Millis{0}) timer_ = timer;
  return backoff;
}

// Records an outage or a rejection in the outcome of submit(), as commit() does. If the service
// then fails, on_failure() uses this to decide whether the change being processed is at fault.
void Hosted::on_submitted(const service::Submitted& answer) {
  if (batch_ && !answer.outcome && !is_rejection(answer.outcome)) batch_->met_outage = true;
  const auto rejection = note_rejection(answer.outcome);
  if (batch_ && batch_->is_open) {
    if (const auto written = batch_->submitted.extract(answer.ticket); written && rejection) {
      batch_->rejection = *rejection;
      batch_->obstacle = obstacle_of(written.mapped(), answer.outcome);
      return;
    }
  }
  if (rejection) health_->on_write_lost(parts_.clock->monotonic(), *rejection);
}

// The service's object is destroyed here, because delayed messages may keep the actor itself alive
// for a while.
void Hosted::on_exit() {
  if (!kit::is_normal(fail_state_) && fail_state_ != caf::exit_reason::kill) on_failure();
  life_.reset();
  instance_->close();
  clock().cancel_timeouts(this);
}

// Decides whether a failure counts against the restart budget. A failure that does not count is
// turned into a restart request.
//
// A failure on a batch of changes does not count, because a few bad records would then stop the
// service. It leads to a dead letter, or the service is reported as stuck. The failure does count
// if the cluster was unavailable during the batch, or if the Follower finds a retry pointless.
//
// A failing timer of a service that follows collections does not count either, so that it cannot
// keep the service from processing changes. Durable actors handle their own timer failures.
void Hosted::on_failure() {
  if (!instance_->check_open()) return;
  const std::string error = kit::text_of(fail_state_);
  bool is_exempt_from_budget = false;
  // If the batch is still open, the service has not called finish(), so the failure is reported to
  // the Follower here. Otherwise finish() has already reported it, and has stored the Follower's
  // decision in `will_return`.
  if (batch_ && batch_->is_received)
    is_exempt_from_budget =
        !batch_->met_outage &&
        (batch_->is_open ? follower_->on_failed(batch_->obstacle, error) : batch_->will_return);
  else if (timer_ && !collections_.empty() && !definition_->runs_actors())
    is_exempt_from_budget = health_->on_timer_failed(parts_.clock->monotonic(), *timer_, error);
  if (is_exempt_from_budget) fail_state_ = kit::restart_request(error);
}

// --- the cluster ---

cluster::Cluster& Hosted::cluster() {
  // lend() returns a reference that stays valid until the process ends.
  return instance_->lend();
}

void Hosted::prepare(record::Command& command) const {
  instance_->add_fence_and_author(command);
  if (command.operation.empty()) command.operation = parts_.cluster->make_operation_id();
}

Result<record::Outcome> Hosted::run(const record::Command& command) {
  if (auto rejection = rejection_of_malformed(command, *definition_)) return *std::move(rejection);
  TRY(instance_->check_open());
  // is_over() and is_term_over() test whether the fence's condition on the epoch or on the region's
  // term has rejected the command.
  const auto is_fenced = [this, &command](const Result<record::Outcome>& answer) {
    return answer && (placement::is_over(placement::services, *answer, command) ||
                      (epoch_.term != 0 && placement::is_term_over(*answer, command)));
  };
  ++instances_->commits;
  ++instances_->commits_in_flight;
  auto outcome = port_.commit(command);
  std::string operation = command.operation;
  // The cluster stores each outcome under its idempotency key (`operation`), and replays it if the
  // key is used again. A replayed rejection by the fence may therefore belong to an earlier
  // instance that used the same key. A retry under a derived key tests this instance's own fence.
  for (int i = 0; i < derived_ids_max && is_fenced(outcome) && outcome->replayed; ++i) {
    record::Command again = command;
    again.operation = operation = next_operation_id(operation);
    outcome = port_.commit(std::move(again));
  }
  --instances_->commits_in_flight;
  const bool is_over = is_fenced(outcome);
  if (batch_ && (is_over || (!outcome && !is_rejection(outcome)))) batch_->met_outage = true;
  if (is_over) {
    log(LogLevel::info,
        "this instance of the service is stopping because a newer instance has taken over");
    quit();
  }
  return outcome;
}

Result<record::Outcome> Hosted::commit(record::Command command) {
  prepare(command);
  auto outcome = run(command);
  const auto rejection = note_rejection(outcome);
  if (!rejection) return outcome;
  if (batch_ && batch_->is_received && batch_->is_open) {
    // The rejection is only noted here. finish() reports the write as lost if the service finishes
    // the batch in spite of the rejection.
    batch_->rejection = *rejection;
    batch_->obstacle = obstacle_of(collections_written_by(command), outcome);
  } else {
    health_->on_write_lost(parts_.clock->monotonic(), *rejection);
  }
  return outcome;
}

std::optional<std::string> Hosted::note_rejection(const Result<record::Outcome>& outcome) {
  const auto error = error_of(outcome);
  if (!error || !is_rejection(outcome)) return std::nullopt;
  std::string text = "the cluster rejected a write: " + to_string(*error);
  health_->on_rejected();
  metrics::service_rejected_writes(*parts_.registry, definition_->name).add();
  const MonotonicTime now = parts_.clock->monotonic();
  if (text != logged_rejection_ || now - rejection_logged_at_ >= same_rejection_logged_every) {
    log(LogLevel::warn, text);
    logged_rejection_ = text;
    rejection_logged_at_ = now;
  }
  return text;
}

Obstacle Hosted::obstacle_of(const std::vector<std::string>& written,
                             const Result<record::Outcome>& outcome) {
  if (!is_rejection(outcome)) return Obstacle::temporary;
  if (!outcome) return Obstacle::change;
  if (outcome->refused == Errc::busy) return Obstacle::temporary;
  if (outcome->refused == Errc::wrong_region) return Obstacle::setup;
  if (outcome->refused != Errc::not_found) return Obstacle::change;
  // not_found is a setup problem if a collection has not been declared. System collections, whose
  // names start with "_", need no declaration.
  const auto state = port_.view();
  if (!state) return Obstacle::temporary;
  const auto is_undeclared = [&state](const std::string& name) {
    return !name.starts_with('_') && !(*state)->find_collection(name);
  };
  return std::ranges::any_of(written, is_undeclared) ? Obstacle::setup : Obstacle::change;
}

Result<std::shared_ptr<const record::StateReader>> Hosted::view() {
  auto state = instance_->view();
  if (!state && batch_) batch_->met_outage = true;
  return state;
}

void Hosted::submit(std::uint64_t ticket, record::Command command, Millis within) {
  prepare(command);
  if (batch_ && batch_->is_received) batch_->submitted[ticket] = collections_written_by(command);
  if (auto rejection = rejection_of_malformed(command, *definition_))
    return send(this, service::Submitted{ticket, *std::move(rejection)});
  instance_->submit_fenced(
      std::move(command), parts_.clock->monotonic() + within,
      [ticket, self = caf::actor_cast<caf::actor_addr>(this)](Result<record::Outcome> outcome) {
        if (const auto to = caf::actor_cast<caf::actor>(self))
          caf::anon_send(to, service::Submitted{ticket, std::move(outcome)});
      });
}

void Hosted::reach(std::uint64_t ticket, Millis within) {
  parts_.cluster->read_barrier(
      {}, parts_.clock->monotonic() + within,
      [ticket, self = caf::actor_cast<caf::actor_addr>(this)](Result<void> reached) {
        if (const auto to = caf::actor_cast<caf::actor>(self))
          caf::anon_send(to, service::Reached{ticket, std::move(reached)});
      });
}

store::NodeStore& Hosted::store() {
  if (parts_.store == nullptr)
    throw std::logic_error{"the service called store(), which is not available in a test"};
  return *parts_.store;
}

// --- changes ---

void Hosted::follow(std::vector<std::string> collections) {
  collections_ = std::move(collections);
  schedule_follow();
}

void Hosted::schedule_follow() {
  if (follower_->pause() != Millis{0}) return delayed_send(this, follower_->pause(), FollowTick{});
  if (follower_->seen() == 0) return send(this, FollowTick{});
  // This call only applies the node's rate limit for change feeds. It waits for the revision
  // seen(), which already exists, so it normally ends at once. On a busy node, the rate limit
  // delays the next FollowTick.
  parts_.cluster->wait_revision(
      follower_->seen() - 1, parts_.clock->monotonic() + again_after,
      [self = caf::actor_cast<caf::actor_addr>(this)](const Result<record::Revision>&) {
        if (const auto to = caf::actor_cast<caf::actor>(self)) caf::anon_send(to, FollowTick{});
      });
}

void Hosted::on_follow_tick() {
  if ((batch_ && batch_->is_open) || !instance_->check_open()) return;
  batch_.reset();
  const auto followed = follow_feed();
  if (followed) return;
  log(LogLevel::warn, "cannot follow the change feed: " + to_string(followed.error()));
  health_->on_obstacle("cannot follow the change feed: " + to_string(followed.error()), false);
  delayed_send(this, again_after, FollowTick{});
}

Result<void> Hosted::follow_feed() {
  Follower::Step step;
  {
    TRY_ASSIGN(const auto state, port_.view());
    TRY_ASSIGN(step, follower_->next(*state, collections_));
  }
  if (!step.commands.empty()) return commit_step(std::move(step));
  if (step.changes) {
    batch_ = Batch{step.changes->up_to};
    send(this, *std::move(step.changes));
  } else {
    wait_for_changes(step.seen);
  }
  return {};
}

Result<void> Hosted::commit_step(Follower::Step step) {
  for (record::Command& command : step.commands) {
    prepare(command);
    if (const auto error = error_of(run(command))) return Failure{*error};
  }
  if (!step.notice.empty()) log(LogLevel::error, step.notice);
  follower_->on_finished();
  schedule_follow();
  return {};
}

void Hosted::wait_for_changes(record::Revision seen) {
  parts_.cluster->wait_revision(
      seen, parts_.clock->monotonic() + rest_max,
      [self = caf::actor_cast<caf::actor_addr>(this)](const Result<record::Revision>& revision) {
        if (const auto to = caf::actor_cast<caf::actor>(self))
          caf::delayed_anon_send(to, revision ? batch_delay : again_after, FollowTick{});
      });
}

Result<record::Outcome> Hosted::finish(const service::Changes& changes, record::Command command) {
  if (!batch_ || !batch_->is_open || batch_->up_to != changes.up_to)
    return fail(Errc::conflict,
                "the service called finish() for a batch of changes that is already finished or "
                "out of date. Call finish() only once, for the most recently delivered batch");
  TRY(instance_->check_open());
  Batch& batch = *batch_;
  batch.is_open = false;
  command = follower_->completed(std::move(command));
  prepare(command);
  auto outcome = run(command);
  if (const auto error = error_of(outcome)) {
    const std::string reason =
        note_rejection(outcome).value_or("finish() failed: " + to_string(*error));
    batch.will_return =
        follower_->on_failed(obstacle_of(collections_written_by(command), outcome), reason);
  } else {
    if (!batch.rejection.empty())
      health_->on_write_lost(parts_.clock->monotonic(), batch.rejection);
    follower_->on_finished();
    batch_.reset();
  }
  schedule_follow();
  return outcome;
}

// --- logs, metrics and status ---

void Hosted::log(LogLevel level, std::string_view text) {
  log_at(level, definition_->name, "{}", text);
}

std::string Hosted::metric(const std::string& name) const {
  std::string full = "mainstay_service_" + definition_->kind + "_" + name;
  std::replace(full.begin(), full.end(), '-', '_');
  return full;
}

void Hosted::count(const std::string& name, const std::string& help, double more) {
  parts_.registry->make<metrics::Counter>(metric(name), help, {{"service", definition_->name}})
      .add(more);
}

void Hosted::show(const std::string& name, const std::string& help, double value) {
  parts_.gauges->set(*parts_.registry, definition_->name, metric(name), help, value);
}

void Hosted::show_worker(WorkerProcess worker) {
  instance_->show_worker(std::move(worker));
}

bool Hosted::hold(bool is_held) {
  instances_->is_held = is_held;
  return instance_->check_open() && !*epoch_.stopping;
}

void Hosted::show_progress(Millis lag, std::string stuck,
                           std::map<std::string, std::string> deferred) {
  health_->on_reported(lag, std::move(stuck), std::move(deferred));
}

}  // namespace mainstay::service_host
