// A job passes through two queues. It waits in `gathered_` until its round (batch) begins, which
// RoundPace decides. It then waits in `ready_` until run_slice() runs it.
#include "runtime/net/http/rounds.hpp"

#include <utility>

#include <boost/asio/post.hpp>

namespace mainstay::http {

namespace {

// Between two slices of client work, the event loop makes this many passes for the component that
// owns it. That component needs one pass to poll its sockets, one to read a message and one to act
// on it.
constexpr int passes_for_owner = 3;

}  // namespace

void Rounds::add_request(Job job, MonotonicTime idle_since) {
  if (is_closed_) return;
  const MonotonicTime now = clock_.monotonic();
  const MonotonicTime due = pace_.arrived(idle_since, now);
  gathered_.push_back(std::move(job));
  if (due == now) return begin_round(now);
  // Only the first request of a round starts the timer.
  if (gathered_.size() > 1) return;
  timer_.expires_after(due - now);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code cancelled) {
    if (cancelled || self->gathered_.empty()) return;
    const MonotonicTime end = self->clock_.monotonic();
    self->pace_.waited(self->gathered_.size(), end);
    self->begin_round(end);
  });
}

void Rounds::begin_round(MonotonicTime now) {
  pace_.begin_round(now);
  for (Job& job : gathered_) add(std::move(job));
  gathered_.clear();
}

void Rounds::add(Job job) {
  if (is_closed_) return;
  ready_.push_back(std::move(job));
  if (!std::exchange(is_running_, true)) run_after(1);
}

void Rounds::close() {
  is_closed_ = true;
  timer_.cancel();
  gathered_.clear();
  ready_.clear();
}

// Runs the next time slice of client work after `passes` passes of the event loop. Each post()
// takes one pass.
void Rounds::run_after(int passes) {
  boost::asio::post(loop_, [self = shared_from_this(), passes] {
    if (self->is_closed_) return;
    passes > 1 ? self->run_after(passes - 1) : self->run_slice();
  });
}

void Rounds::run_slice() {
  const MonotonicTime began = clock_.monotonic();
  MonotonicTime now = began;
  for (; !ready_.empty() && now - began < slice; now = clock_.monotonic()) {
    Job job = std::move(ready_.front());
    ready_.pop_front();
    if (share_.is_open(now))
      job.work();
    else
      job.exchange->post(std::move(job.work));
  }
  if (share_.is_open(began)) charge(began, now);
  is_running_ = !ready_.empty();
  if (is_running_) run_after(passes_for_owner);
}

// Reports a time slice of client work to `share_` if it stalled the loop. `share_` may then bar
// client work from the loop. A stall is a major page fault, or work that took at least `stall`.
// Counting the page faults takes a system call. Short slices are therefore added up in
// `uncharged_`, and are checked together once they total one `slice`.
void Rounds::charge(MonotonicTime began, MonotonicTime now) {
  uncharged_ += now - began;
  if (uncharged_ < slice) return;
  const auto worked = std::exchange(uncharged_, {});
  const std::int64_t faults = count_faults_();
  if (std::exchange(faults_, faults) != faults || worked >= stall) share_.spend(now - worked, now);
}

}  // namespace mainstay::http
