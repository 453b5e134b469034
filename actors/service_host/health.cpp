#include "actors/service_host/health.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/backoff.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::service_host {

namespace {

// A service that makes no progress for this long is stuck, whatever the reason.
constexpr Millis stuck_after{30'000};
constexpr Millis leaderless_max{5'000};
constexpr Millis lost_write_shown_for{3'600'000};
constexpr std::size_t failing_timers_max = 1'000;
constexpr std::size_t timer_reason_bytes_max = 1'000;
constexpr Millis timer_backoff_min{1'000}, timer_backoff_max{256'000};
// These times count from the end of a failing timer's backoff. A timer that has not fired again by
// then was probably cancelled. It is no longer reported after `timer_shown_for`, and is forgotten
// after `timer_kept_for`.
constexpr Millis timer_shown_for{60'000}, timer_kept_for{3'600'000};

}  // namespace

void Health::on_offered(MonotonicTime now, Millis age) {
  const std::lock_guard lock{mutex_};
  if (!waiting_) waiting_ = Waiting{now, now - age};
}

void Health::on_progress() {
  const std::lock_guard lock{mutex_};
  waiting_.reset();
}

void Health::on_obstacle(std::string reason, bool is_lasting) {
  const std::lock_guard lock{mutex_};
  if (!waiting_) return;
  waiting_->obstacle = std::move(reason);
  waiting_->is_lasting = is_lasting;
}

void Health::on_rejected() {
  const std::lock_guard lock{mutex_};
  ++rejected_writes_;
}

void Health::on_write_lost(MonotonicTime now, std::string reason) {
  const std::lock_guard lock{mutex_};
  lost_write_ = std::move(reason);
  lost_at_ = now;
}

void Health::on_leader_check(MonotonicTime now, bool has_leader) {
  const std::lock_guard lock{mutex_};
  if (has_leader)
    leaderless_since_.reset();
  else if (!leaderless_since_)
    leaderless_since_ = now;
}

void Health::on_reported(Millis lag, std::string stuck,
                         std::map<std::string, std::string> deferred) {
  const std::lock_guard lock{mutex_};
  reported_ = {static_cast<std::uint64_t>(std::max(lag, Millis{0}).count() / 1000),
               std::move(stuck)};
  reported_.deferred = std::move(deferred);
}

bool Health::on_timer_failed(MonotonicTime now, const std::string& name, const std::string& error) {
  const std::lock_guard lock{mutex_};
  std::erase_if(failing_timers_,
                [now](const auto& one) { return now - one.second.retry_at > timer_kept_for; });
  if (failing_timers_.size() >= failing_timers_max) return false;
  FailingTimer& timer = failing_timers_[name];
  timer.retry_at = now + backoff_after(timer.failures++, timer_backoff_min, timer_backoff_max);
  timer.reason =
      beginning_of(well_formed("the handler of timer '" + name + "' keeps failing: " + error),
                   timer_reason_bytes_max);
  return true;
}

void Health::on_timer_handled(const std::string& name) {
  const std::lock_guard lock{mutex_};
  failing_timers_.erase(name);
}

Millis Health::timer_backoff(MonotonicTime now, const std::string& name) const {
  const std::lock_guard lock{mutex_};
  const auto timer = failing_timers_.find(name);
  if (timer == failing_timers_.end()) return Millis{0};
  return std::chrono::ceil<Millis>(timer->second.retry_at - now);
}

void Health::reset() {
  const std::lock_guard lock{mutex_};
  failing_timers_.clear();
  reported_ = {};
  waiting_.reset();
  rejected_writes_ = 0;
  lost_write_.clear();
}

// Returns the service's lag and problems for its status. If several reasons for being stuck apply,
// the last reason checked below is reported.
placement::Progress Health::report(MonotonicTime now) const {
  const std::lock_guard lock{mutex_};
  placement::Progress progress = reported_;
  for (const auto& [name, timer] : failing_timers_)
    if (timer.failures > 1 && now - timer.retry_at < timer_shown_for) progress.stuck = timer.reason;
  progress.rejected_writes = rejected_writes_;
  if (now - lost_at_ < lost_write_shown_for) progress.last_rejection = lost_write_;
  if (leaderless_since_ && now - *leaderless_since_ >= leaderless_max)
    progress.stuck = "this node has no contact with a leader";
  if (!waiting_) return progress;
  if (now - waiting_->committed > std::chrono::seconds{progress.lag_seconds})
    progress.lag_seconds = static_cast<std::uint64_t>(
        std::chrono::floor<std::chrono::seconds>(now - waiting_->committed).count());
  if (waiting_->is_lasting || now - waiting_->offered >= stuck_after)
    progress.stuck = waiting_->obstacle.empty()
                         ? "the service has not called finish() for the changes that it received"
                         : waiting_->obstacle;
  return progress;
}

}  // namespace mainstay::service_host
