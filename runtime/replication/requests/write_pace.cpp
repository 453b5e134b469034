// An example of the window: assume that `window_min_` is 256, and that 1,000 units were sent and
// applied within the last 100 ms. Then may_send() is true while fewer than 1,256 units are in
// flight.
//
// An example of an overload: in each of two periods of 500 ms, 6,000 units arrive and 4,000 are
// sent. The queue's limit then becomes 2,000 units, which is the work of 250 ms.
#include "runtime/replication/requests/write_pace.hpp"

#include <algorithm>

namespace mainstay::requests {

namespace {

// Returns the part of `work` that is done within `span`, if all of it takes the time `took`. For
// example, half of the work that takes 200 ms is done within 100 ms.
double work_within(Millis span, std::size_t work, std::chrono::duration<double> took) {
  return static_cast<double>(work) * (took > span ? span / took : 1);
}

}  // namespace

void WritePace::queued(std::size_t work, MonotonicTime now) {
  // Overload detection restarts if the write finds the queue empty. During an overload, the queue
  // must also not have been saturated for `calm_time`.
  if (queued_ == 0 && (!is_overloaded() || now - last_saturated_ > calm_time)) reset();
  if (period_) count_empty_time(now);
  queued_ += work;
  if (period_) period_->arrived += work;
  if (period_ && is_full()) period_->was_full = true;
}

bool WritePace::may_send(MonotonicTime now) {
  for (; !credits_.empty() && now - credits_.front().first > log_time; credits_.pop_front())
    credit_ -= credits_.front().second;
  if (credits_.empty()) credit_ = 0;  // Rounding errors must not add up.
  return static_cast<double>(in_flight_) < static_cast<double>(window_min_) + credit_;
}

void WritePace::sent(std::size_t work, MonotonicTime now) {
  last_sent_ = now;
  queued_ -= work;
  in_flight_ += work;
  if (period_) period_->sent += work;
}

// Records applied work as credit, which raises the limit on work in flight. Work that took longer
// than `log_time` counts only in proportion, as the part done within `log_time`. The reason is that
// the applier may report all work in flight at once.
void WritePace::applied(std::size_t work, MonotonicTime sent_at, MonotonicTime now) {
  in_flight_ -= work;
  credit_ += credits_.emplace_back(now, work_within(log_time, work, now - sent_at)).second;
  if (period_ && now - period_->began >= period) end_period(now);
  if (!period_ && (queued_ > 0 || is_overloaded())) period_ = Period{now};
  if (period_ && is_full()) period_->was_full = true;
}

// If the queue is empty, adds the time since it became empty to the period's total.
void WritePace::count_empty_time(MonotonicTime now) {
  if (queued_ == 0) period_->empty_for += now - std::max(last_sent_, period_->began);
}

// Evaluates a period. If the queue was mostly non-empty, the period's throughput sets the queue's
// limit. If the queue also grew or was full, the period counts towards an overload.
void WritePace::end_period(MonotonicTime now) {
  count_empty_time(now);
  const Period ended = *std::exchange(period_, std::nullopt);
  const auto length = now - ended.began;
  if (ended.empty_for > length / 3) return;  // The clients, not the log, limited the rate.
  last_saturated_ = now;
  queue_max_ = std::clamp(
      static_cast<std::size_t>(work_within(queue_time, ended.sent, length - ended.empty_for)),
      queue_min_, burst_work_max);
  if (!is_overloaded() && (ended.arrived > ended.sent || ended.was_full)) ++growing_periods_;
}

void WritePace::leader_changed() {
  period_.reset();
  if (!is_overloaded()) reset();
}

void WritePace::reset() {
  period_.reset();
  growing_periods_ = 0;
}

bool WritePace::is_full() const {
  // Without an overload, the limit `burst_work_max` applies only while a measurement period is
  // running. A running period shows that writes are being applied.
  return is_overloaded() ? queued_ >= queue_max_ : period_ && queued_ >= burst_work_max;
}

}  // namespace mainstay::requests
