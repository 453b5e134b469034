#include "actors/metrics/job.hpp"

#include <exception>
#include <utility>

#include "actors/kit/errors.hpp"
#include "actors/metrics/metrics_api.hpp"

namespace mainstay::metrics {

JobActor::JobActor(caf::actor_config& config, std::string name, Find find)
    : caf::event_based_actor{config}, name_{std::move(name)}, find_{std::move(find)} {}

caf::behavior JobActor::make_behavior() {
  kit::route_errors(*this, name_);
  // After a restart, it waits for one period.
  delayed_send(this, find_().value_or(Job{}).every, MetricsTick{});
  return {[this](MetricsTick) { on_tick(); }};
}

void JobActor::on_tick() {
  constexpr Millis find_every{20};
  const std::optional<Job> job = find_();
  try {
    if (job) job->work();
  } catch (const std::exception& error) {
    // A fault in monitoring must not spend the restart budget, because that would end the node.
    return quit(kit::restart_request(error.what()));
  }
  delayed_send(this, job ? job->every : find_every, MetricsTick{});
}

}  // namespace mainstay::metrics
