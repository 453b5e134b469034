#include "runtime/replication/requests/write_queues.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/limits.hpp"

namespace mainstay::requests {

namespace {

// This many bytes cost about as much as one additional write.
constexpr std::size_t bytes_per_write = 2 * limits::kib;
static_assert(2 * bytes_per_write * WritePace::burst_work_max <= limits::gateway_buffer_bytes_max);
// Under overload, expire() drops a queued write up to this long before its deadline. On a saturated
// host, a write can still take several times WritePace::log_time after it leaves its queue.
constexpr Millis finishing_time{500};

// Returns the cost of a write in WritePace's unit, which is one small write.
std::size_t work_of(const QueuedWrite& write) {
  return std::max<std::size_t>(1, write.command.actions.size()) + write.bytes / bytes_per_write;
}

}  // namespace

WriteQueues::~WriteQueues() {
  for (const Queue& queue : queues_)
    for (const QueuedWrite& write : queue.writes)
      write.done(fail(Errc::not_ready, "the node stopped before it started this write"));
}

bool WriteQueues::is_full(WriteClass write_class) const {
  return queues_.at(static_cast<std::size_t>(write_class)).pace.is_full();
}

void WriteQueues::add(WriteClass write_class, QueuedWrite write, MonotonicTime now) {
  Queue& queue = queues_.at(static_cast<std::size_t>(write_class));
  queue.pace.queued(work_of(write), now);
  if (queue.writes.empty() && queue.pace.may_send(now))
    send(queue.pace, std::move(write), now);
  else
    queue.writes.push_back(std::move(write));
}

void WriteQueues::release(MonotonicTime now) {
  free_slots(now);
  for (auto& [pace, writes] : queues_)
    for (; !writes.empty() && pace.may_send(now); writes.pop_front())
      send(pace, std::move(writes.front()), now);
}

// Passes a write to `operations_`, and charges its work to the window of `pace`. When the write
// completes, its slot goes to `applied_` on success, and to `abandoned_` if the outcome is unknown.
// After any other error, the slot is freed at once.
void WriteQueues::send(WritePace& pace, QueuedWrite write, MonotonicTime now) {
  const Slot slot{&pace, work_of(write), now};
  pace.sent(slot.work, now);
  operations_.add(std::move(write.command), now, write.deadline,
                  [this, slot, done = std::move(write.done)](Result<record::Outcome> outcome) {
                    if (outcome)
                      applied_.push_back(slot);
                    else if (outcome.error().code == Errc::outcome_unknown)
                      abandoned_.emplace_back(slot).sequence_end = operations_.next_sequence();
                    else
                      slot.pace->lost(slot.work);
                    done(std::move(outcome));
                  });
}

// Stops counting applied writes against their class's limit on work in flight. A write whose client
// has timed out (`abandoned_`) still counts until its batch has been applied or given up.
// Otherwise, clients with short deadlines could fill the log.
void WriteQueues::free_slots(MonotonicTime now) {
  for (; !abandoned_.empty() && operations_.is_settled_before(abandoned_.front().sequence_end);
       abandoned_.pop_front())
    applied_.push_back(abandoned_.front());
  for (const Slot& slot : applied_) {
    if (has_leader_)
      slot.pace->applied(slot.work, slot.sent_at, now);
    else
      slot.pace->lost(slot.work);
  }
  applied_.clear();
}

void WriteQueues::leader_changed(bool has_leader, MonotonicTime now) {
  has_leader_ = has_leader;
  for (Queue& queue : queues_) queue.pace.leader_changed();
  operations_.leader_changed(now);
}

std::size_t WriteQueues::expire(MonotonicTime now) {
  for (Queue& queue : queues_)
    std::erase_if(queue.writes, [this, &queue, now](const QueuedWrite& write) {
      // Under overload, drop a write early if it is unlikely to finish before its deadline.
      const auto reserve =
          std::min<MonotonicTime::duration>(finishing_time, (write.deadline - write.added) / 2);
      if (now < (queue.pace.is_overloaded() ? write.deadline - reserve : write.deadline))
        return false;
      queue.pace.dropped(work_of(write));
      write.done(has_leader_
                     ? fail(Errc::busy,
                            "this write was not run because it waited too long for earlier "
                            "writes. Retry later")
                     : fail(Errc::not_ready,
                            "the request timed out because the cluster has no leader. Nothing was "
                            "changed"));
      return true;
    });
  return operations_.expire(now);
}

std::size_t WriteQueues::waiting() const {
  std::size_t count = operations_.waiting();
  for (const Queue& queue : queues_) count += queue.writes.size();
  return count;
}

}  // namespace mainstay::requests
