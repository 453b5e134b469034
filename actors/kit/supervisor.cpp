// Handlers mostly do not stop or start a child directly. They add its index to `to_stop_` or
// `to_start_` and call proceed(), which performs all stops before any start. A restart runs like
// this:
//
//   1. CAF reports a child's exit to on_down(), which calls child_ended().
//   2. RestartPolicy decides which children to stop and start, and carry_out() queues them.
//   3. proceed() asks one child to stop and returns. That child's exit calls proceed() again.
//   4. When no child is left to stop, proceed() starts the queued children in order.
//
// A timer may fire after its child has restarted. A ShutdownTick therefore carries the child's
// `round` (its count of stop requests), and a LifeTick its `life` (its count of starts).
#include "actors/kit/supervisor.hpp"

#include <algorithm>
#include <utility>

#include <caf/all.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::kit {

// The supervisor's own timers.
struct BackoffOver {
  std::size_t child = 0;
};
struct HeartbeatTick {};

}  // namespace mainstay::kit

MAINSTAY_OWN_MESSAGE(mainstay::kit::BackoffOver)
MAINSTAY_OWN_MESSAGE(mainstay::kit::HeartbeatTick)

namespace mainstay::kit {

namespace {

constexpr Millis ask_every{1'000};
constexpr Millis backoff_min{1'000}, backoff_max{60'000};

std::vector<ChildRule> rules_of(const SupervisorSpec& spec) {
  std::vector<ChildRule> rules;
  rules.reserve(spec.children.size());
  for (const ChildSpec& child : spec.children)
    rules.push_back(ChildRule{child.restart, child.critical});
  return rules;
}

}  // namespace

std::string_view to_string(ChildState state) {
  switch (state) {
    case ChildState::stopped:
      return "stopped";
    case ChildState::running:
      return "running";
    case ChildState::stopping:
      return "stopping";
    case ChildState::ended:
      return "ended";
    case ChildState::failed:
      return "failed";
    case ChildState::starting:
      return "starting";
    case ChildState::not_started:
      return "not started";
    case ChildState::not_answering:
      return "not answering";
    case ChildState::quarantined:
      return "quarantined";
  }
  return "unknown";
}

caf::actor StartContext::find(const std::string& name) const {
  const auto& specs = supervisor_.spec_.children;
  for (std::size_t i = 0; i < specs.size(); ++i)
    if (specs[i].name == name) return supervisor_.children_[i].handle;
  return {};
}

Supervisor::Supervisor(caf::actor_config& config, SupervisorSpec spec)
    : caf::event_based_actor{config},
      spec_{std::move(spec)},
      policy_{spec_.strategy, spec_.budget, rules_of(spec_)},
      children_{spec_.children.size()} {}

caf::behavior Supervisor::make_behavior() {
  route_errors(*this, spec_.name);
  set_down_handler([this](const caf::down_msg& down) { on_down(down); });
  set_exit_handler([this](const caf::exit_msg& request) { on_exit_request(request); });
  for (std::size_t i = 0; i < children_.size(); ++i) to_start_.insert(i);
  proceed();
  if (spec_.heartbeat) on_heartbeat();
  return {[this](const ShutdownTick& tick) { on_shutdown_tick(tick); },
          [this](BackoffOver over) { on_backoff_over(over.child); },
          [this](HeartbeatTick) { on_heartbeat(); },
          // Ignore a probe timer that belongs to an earlier start of the child.
          [this](const LifeTick& tick) {
            if (children_[tick.child].life == tick.life) ask_for_life(tick.child);
          },
          [this](const ListChildren&) { return on_list(); },
          [this](const FindChild& wanted) { return on_find(wanted); }};
}

// Kills all remaining children. This also runs when the supervisor itself fails or is killed, so no
// child is left running unsupervised.
void Supervisor::on_exit() {
  for (std::size_t i = children_.size(); i-- > 0;)
    if (children_[i].handle) caf::anon_send_exit(children_[i].handle, caf::exit_reason::kill);
  children_.clear();
  // Pending timeouts would keep the thread of a detached supervisor alive.
  clock().cancel_timeouts(this);
}

void Supervisor::on_down(const caf::down_msg& down) {
  for (std::size_t i = 0; i < children_.size(); ++i) {
    if (!children_[i].handle || children_[i].handle.address() != down.source) continue;
    child_ended(i, down.reason);
    proceed();
    return;
  }
}

void Supervisor::on_exit_request(const caf::exit_msg& request) {
  if (mode_ == Mode::running) begin_stop(request.reason);
  proceed();
}

void Supervisor::on_shutdown_tick(const ShutdownTick& tick) {
  Child& child = children_[tick.child];
  if (child.state != ChildState::stopping || child.round != tick.round) return;
  log_warn(spec_.name, "the internal component {} did not stop within {} ms and is being killed",
           spec_.children[tick.child].name, spec_.children[tick.child].shutdown.count());
  send_exit(child.handle, caf::exit_reason::kill);
}

void Supervisor::on_backoff_over(std::size_t index) {
  if (mode_ != Mode::running) return;
  to_start_.insert(index);
  proceed();
}

void Supervisor::on_heartbeat() {
  spec_.heartbeat();
  delayed_send(this, ask_every, HeartbeatTick{});
}

// Sends a liveness probe to a child. Every CAF actor responds to this system request automatically,
// between two of its messages.
void Supervisor::ask_for_life(std::size_t index) {
  const Child& child = children_[index];
  const Millis within = spec_.children[index].answers_within;
  if (within == Millis{0} || child.state != ChildState::running) return;
  const LifeTick asked{index, child.life};
  request(child.handle, within, caf::sys_atom::value, caf::get_atom::value, std::string{"info"})
      .then([this, asked](caf::ok_atom, const std::string&, const caf::strong_actor_ptr&,
                          const std::string&) { on_life(asked, true); },
            [this, asked](const caf::error&) { on_life(asked, false); });
}

void Supervisor::on_life(const LifeTick& asked, bool answers) {
  Child& child = children_[asked.child];
  if (child.life != asked.life) return;
  const bool was_late = std::exchange(child.late, !answers);
  if (child.late && !was_late)
    log_warn(spec_.name, "{} is not responding", spec_.children[asked.child].name);
  child.answered = child.answered || answers;
  // After a response, the pause before the next probe is a tenth of `answers_within`, clamped to
  // between 1 s and 10 s. After a timeout, the pause is 1 s.
  const Millis pause = answers ? spec_.children[asked.child].answers_within / 10 : ask_every;
  delayed_send(this, std::clamp(pause, ask_every, 10 * ask_every), asked);
}

ChildState Supervisor::shown_state(std::size_t index) const {
  const Child& child = children_[index];
  const bool is_asked = spec_.children[index].answers_within != Millis{0};
  if (!is_asked || child.state != ChildState::running) return child.state;
  if (child.late) return child.answered ? ChildState::not_answering : ChildState::not_started;
  return child.answered ? ChildState::running : ChildState::starting;
}

ChildList Supervisor::on_list() const {
  ChildList list;
  for (std::size_t i = 0; i < children_.size(); ++i) {
    const Child& child = children_[i];
    const ChildSpec& spec = spec_.children[i];
    list.children.push_back(ChildStatus{spec.name, shown_state(i), spec.critical, child.restarts,
                                        child.handle ? child.handle.id() : 0, child.last_end});
  }
  return list;
}

ChildFound Supervisor::on_find(const FindChild& wanted) const {
  for (std::size_t i = 0; i < children_.size(); ++i)
    if (spec_.children[i].name == wanted.name && children_[i].state == ChildState::running)
      return ChildFound{children_[i].handle};
  return {};
}

void Supervisor::child_ended(std::size_t index, const caf::error& reason) {
  Child& child = children_[index];
  const bool asked = child.state == ChildState::stopping;
  child.handle = nullptr;
  child.state = asked ? ChildState::stopped : ChildState::ended;
  child.last_end = text_of(reason);
  if (asked) return;
  // A restart that the child itself has requested is not counted and does not use the budget.
  if (is_restart_request(reason)) {
    child.attempted = false;
    if (mode_ == Mode::running) to_start_.insert(index);
    return;
  }
  const bool normal = is_normal(reason);
  log_at(normal ? LogLevel::info : LogLevel::error, spec_.name, "{} ended: {}",
         spec_.children[index].name, child.last_end);
  if (mode_ == Mode::running) restart_after_end(index, normal);
}

void Supervisor::restart_after_end(std::size_t index, bool normal) {
  const MonotonicTime now = now_of(*this);
  if (!spec_.children[index].optional) return carry_out(policy_.on_exit(index, normal, now), index);
  Child& child = children_[index];
  // An optional child is restarted at once for its first `restarts_max` exits in a row. After that,
  // each start is delayed with backoff. A run of more than a minute resets the count.
  child.short_lives = now - child.started > backoff_max ? 1 : child.short_lives + 1;
  if (child.short_lives <= spec_.budget.restarts_max) {
    to_start_.insert(index);
    return;
  }
  const auto failures = child.short_lives - spec_.budget.restarts_max - 1;
  child.state = ChildState::failed;
  delayed_send(this, backoff_after(failures, backoff_min, backoff_max), BackoffOver{index});
}

void Supervisor::carry_out(const RestartPlan& plan, std::size_t failed) {
  if (plan.escalation != Escalation::none) return escalate(plan.escalation, failed);
  for (std::size_t index : plan.stop)
    if (children_[index].state == ChildState::running &&
        std::find(to_stop_.begin(), to_stop_.end(), index) == to_stop_.end())
      to_stop_.push_back(index);
  // Several children may crash at about the same time. Sorting keeps the overall stop order
  // reversed.
  std::sort(to_stop_.begin(), to_stop_.end(), std::greater<>{});
  for (std::size_t index : plan.start)
    if (index == failed || children_[index].state == ChildState::running) to_start_.insert(index);
}

void Supervisor::escalate(Escalation why, std::size_t failed) {
  const std::string& child = spec_.children[failed].name;
  if (why == Escalation::critical_child) {
    log_error(
        spec_.name,
        "the critical component {} failed. The node cannot run without it and stops immediately",
        child);
    mode_ = Mode::killed;
    return quit(failure("the critical actor " + child + " failed: " + children_[failed].last_end));
  }
  log_error(spec_.name,
            "the internal component {} failed more than {} times in {} ms and will not be "
            "restarted again",
            child, spec_.budget.restarts_max, spec_.budget.within.count());
  begin_stop(failure("too many restarts of " + child + ": " + children_[failed].last_end));
}

void Supervisor::begin_stop(caf::error reason) {
  mode_ = Mode::stopping;
  end_reason_ = std::move(reason);
  to_start_.clear();
  to_stop_.clear();
  for (std::size_t index = children_.size(); index-- > 0;)
    if (children_[index].state == ChildState::running) to_stop_.push_back(index);
}

// Performs the pending stops and starts. Children are stopped one at a time, and no child starts
// until all pending stops have completed.
void Supervisor::proceed() {
  while (mode_ != Mode::killed) {
    if (stop_next()) return;
    if (mode_ == Mode::stopping) return quit(end_reason_);
    if (to_start_.empty()) return;
    const std::size_t index = *to_start_.begin();
    to_start_.erase(to_start_.begin());
    start_child(index);
  }
}

// Asks the next child to stop, unless a child is already stopping. Returns false if no child is
// stopping and none is waiting to be stopped.
bool Supervisor::stop_next() {
  for (const Child& child : children_)
    if (child.state == ChildState::stopping) return true;
  while (!to_stop_.empty()) {
    const std::size_t index = to_stop_.front();
    to_stop_.erase(to_stop_.begin());
    Child& child = children_[index];
    if (child.state != ChildState::running) continue;
    child.state = ChildState::stopping;
    ++child.round;
    send_exit(child.handle, caf::exit_reason::user_shutdown);
    delayed_send(this, spec_.children[index].shutdown, ShutdownTick{index, child.round});
    return true;
  }
  return false;
}

void Supervisor::start_child(std::size_t index) {
  Child& child = children_[index];
  if (child.attempted) ++child.restarts;
  child.attempted = true;
  child.started = now_of(*this);
  auto started = call_start(index);
  if (!started) {
    child.state = ChildState::ended;
    child.last_end = "start failed: " + started.error().message;
    log_error(spec_.name, "{}: {}", spec_.children[index].name, child.last_end);
    return restart_after_end(index, false);
  }
  child.handle = std::move(*started);
  child.state = ChildState::running;
  child.answered = child.late = false;
  ++child.life;
  monitor(child.handle);
  ask_for_life(index);
  log_debug(spec_.name, "{} started", spec_.children[index].name);
}

Result<caf::actor> Supervisor::call_start(std::size_t index) {
  StartContext context{*this, *this};
  try {
    auto started = spec_.children[index].start(context);
    if (started && !*started)
      return fail(Errc::internal,
                  "an internal component could not be started and reported no reason");
    return started;
  } catch (const std::exception& error) {
    return fail(Errc::internal, error.what());
  }
}

caf::actor spawn_supervisor(caf::actor_system& system, SupervisorSpec spec) {
  return system.spawn<Supervisor>(std::move(spec));
}

caf::actor spawn_detached_supervisor(caf::actor_system& system, SupervisorSpec spec) {
  return system.spawn<Supervisor, caf::detached>(std::move(spec));
}

}  // namespace mainstay::kit
