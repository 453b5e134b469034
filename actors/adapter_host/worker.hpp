// A Worker is an actor with its own thread that runs one job of an adapter (see
// runtime/integration) step by step. It exits normally when the adapter's epoch has ended, which
// means that the cluster has reassigned the adapter. It exits with an error if a request to the
// cluster fails. Its supervisor then starts another worker, which resumes from the committed state.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/adapter_host/adapter_host_api.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_blame.hpp"

namespace mainstay::adapter_host {

// One long-running task of an adapter, together with the objects that it needs.
class Job {
 public:
  virtual ~Job() = default;
  // Does a small amount of work. The result is `worked`, `idle` (there was nothing to do) or
  // `ended` (the adapter has been reassigned).
  virtual Result<integration::Step> step() = 0;
  // Updates the job's metrics. The worker calls this periodically between steps.
  virtual void show() = 0;
  // Returns how long to wait after an idle step. A change of the records may end the wait early.
  virtual Millis pause() const = 0;
  // Returns true if a change of the records can create work for this job.
  virtual bool follows_records() const = 0;
};

class Worker final : public caf::event_based_actor {
 public:
  using MakeJob = std::function<Result<std::unique_ptr<Job>>()>;

  // `cluster` and `clock` must outlive the worker. `make_job` is called on the worker's own thread.
  // If the process crashes in this worker, the crash is attributed to `suspect`.
  Worker(caf::actor_config& config, std::string name, MakeJob make_job, cluster::Cluster& cluster,
         const sys::Clock& clock, sys::SuspectPtr suspect = nullptr);

  caf::behavior make_behavior() override;
  const char* name() const override { return "adapter_worker"; }
  resume_result resume(caf::execution_unit* unit, std::size_t messages_max) override;
  // Destroys the job immediately, because pending timers may keep the actor alive for a while.
  void on_exit() override { job_.reset(); }

 private:
  void on_work_tick();
  void schedule_next_tick();

  const std::string name_;
  const MakeJob make_job_;
  cluster::Cluster& cluster_;
  const sys::Clock& clock_;
  const sys::SuspectPtr suspect_;
  std::unique_ptr<Job> job_;
};

}  // namespace mainstay::adapter_host
