#include "actors/adapter_host/worker.hpp"

#include <algorithm>
#include <utility>

#include <caf/send.hpp>

#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::adapter_host {

namespace {

// The longest time that a worker runs steps before it handles its mailbox, which may hold a request
// to exit.
constexpr Millis time_slice{100};
// A worker waits this long after a change, so that it handles closely spaced changes together.
constexpr Millis batching_delay{3};
constexpr Millis pause_min{1};

}  // namespace

Worker::Worker(caf::actor_config& config, std::string name, MakeJob make_job,
               cluster::Cluster& cluster, const sys::Clock& clock, sys::SuspectPtr suspect)
    : caf::event_based_actor{config},
      name_{std::move(name)},
      make_job_{std::move(make_job)},
      cluster_{cluster},
      clock_{clock},
      suspect_{std::move(suspect)} {}

// All of the adapter's code runs inside this call, including its constructor and its destructor.
// RunningAs marks the thread for that time, so that the crash handler can name the adapter if the
// process crashes.
caf::resumable::resume_result Worker::resume(caf::execution_unit* unit, std::size_t messages_max) {
  const sys::RunningAs running{suspect_};
  return caf::event_based_actor::resume(unit, messages_max);
}

caf::behavior Worker::make_behavior() {
  kit::route_errors(*this, name_);
  send(this, WorkTick{});
  return {
      [this](WorkTick) { on_work_tick(); },
  };
}

// Creates the job on the first call. Then runs steps until the job is idle, the time slice is used
// up or a message is waiting.
void Worker::on_work_tick() {
  if (!job_) {
    auto made = make_job_();
    if (!made) {
      log_error("adapter", "adapter '{}' cannot start: {}", name_, to_string(made.error()));
      return quit(kit::failure(to_string(made.error())));
    }
    job_ = *std::move(made);
  }
  const MonotonicTime until = clock_.monotonic() + time_slice;
  for (;;) {
    const auto step = job_->step();
    if (!step) {
      log_warn("adapter", "adapter '{}' restarts after an error: {}", name_,
               to_string(step.error()));
      return quit(kit::failure(to_string(step.error())));
    }
    if (*step == integration::Step::ended) {
      log_info("adapter", "adapter '{}' stops on this node because the cluster has reassigned it",
               name_);
      return quit();
    }
    if (*step == integration::Step::idle) {
      job_->show();
      return schedule_next_tick();
    }
    if (clock_.monotonic() >= until || !mailbox().empty()) break;
  }
  job_->show();
  send(this, WorkTick{});
}

// Schedules the next WorkTick after an idle step. A job that follows the records is woken by the
// next commit, or at the end of its pause. If the wait itself fails, it is retried after
// `time_slice`.
void Worker::schedule_next_tick() {
  const Millis pause = std::max(job_->pause(), pause_min);
  if (!job_->follows_records()) {
    delayed_send(this, pause, WorkTick{});
    return;
  }
  const auto self = caf::actor_cast<caf::actor_addr>(this);
  cluster_.wait_revision(cluster_.revision(), clock_.monotonic() + pause,
                         [self](const Result<record::Revision>& revision) {
                           if (const auto worker = caf::actor_cast<caf::actor>(self))
                             caf::delayed_anon_send(worker, revision ? batching_delay : time_slice,
                                                    WorkTick{});
                         });
}

}  // namespace mainstay::adapter_host
