#include "actors/kit/service.hpp"

#include <algorithm>

#include <caf/system_messages.hpp>

#include "actors/kit/deadline.hpp"

namespace mainstay::service {

namespace {

// All timers of a service share one CAF timeout of this type, which is set for the earliest timer.
// CAF keeps one timeout of each type for an actor, so setting it replaces the previous timeout.
constexpr caf::atom_value timer_timeout = caf::atom("timer");

}  // namespace

record::Outcome must_accept(Result<record::Outcome> result) {
  record::Outcome outcome = must(std::move(result));
  if (outcome.refused && outcome.refused != Errc::precondition_failed)
    throw std::runtime_error{"the cluster rejected a write: " +
                             to_string(Error{*outcome.refused, outcome.detail})};
  return outcome;
}

void Self::set_timer(std::string name, Millis delay) {
  // The delay is capped so that the deadline cannot overflow CAF's 64-bit count of nanoseconds.
  constexpr Millis delay_max = std::chrono::years{100};
  cancel_timer(name);
  const Deadline deadline{kit::now_of(*this) + std::clamp(delay, Millis{0}, delay_max),
                          ++timers_set_};
  timers_.emplace(name, deadline);
  deadlines_.emplace(deadline, std::move(name));
  arm_earliest_timer();
}

void Self::set_timer(std::string name, WallTime time) {
  set_timer(std::move(name), std::chrono::ceil<Millis>(time) - std::chrono::floor<Millis>(wall()));
}

void Self::cancel_timer(const std::string& name) {
  if (const auto timer = timers_.extract(name)) deadlines_.erase(timer.mapped());
}

void Self::arm_earliest_timer() {
  if (deadlines_.empty() || deadlines_.begin()->first.first >= armed_) return;
  armed_ = deadlines_.begin()->first.first;
  clock().set_ordinary_timeout(armed_, this, timer_timeout, 0);
}

void Self::send_due_timers() {
  const MonotonicTime now = kit::now_of(*this);
  while (!deadlines_.empty() && deadlines_.begin()->first.first <= now) {
    const auto due = deadlines_.extract(deadlines_.begin());
    send(this, Timer{std::move(due.mapped()), due.key().second});
  }
  armed_ = MonotonicTime::max();
  arm_earliest_timer();
}

// Handles the timeout that drives the timers. Also drops a Timer message if its timer was cancelled
// or replaced while the message was in the mailbox.
caf::invoke_message_result Self::consume(caf::mailbox_element& element) {
  if (element.content().match_elements<caf::timeout_msg>() &&
      element.content().get_as<caf::timeout_msg>(0).type == timer_timeout) {
    send_due_timers();
    return caf::invoke_message_result::consumed;
  }
  if (!element.content().match_elements<Timer>()) return caf::event_based_actor::consume(element);
  const Timer& timer = element.content().get_as<Timer>(0);
  const auto known = timers_.find(timer.name);
  if (known == timers_.end() || known->second.second != timer.serial)
    return caf::invoke_message_result::dropped;
  if (const Millis wait = on_timer_due(timer.name); wait > Millis{0}) {
    set_timer(timer.name, wait);
    return caf::invoke_message_result::dropped;
  }
  // The timer is removed before its handler runs, because the handler may set it again. If the
  // service skips the message, CAF delivers it again later, so the timer is put back.
  auto expired = timers_.extract(known);
  const auto result = caf::event_based_actor::consume(element);
  if (result == caf::invoke_message_result::skipped) timers_.insert(std::move(expired));
  return result;
}

}  // namespace mainstay::service
