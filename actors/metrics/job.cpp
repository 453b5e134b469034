#include "actors/metrics/job.hpp"

#include <utility>

#include "actors/kit/errors.hpp"
#include "actors/metrics/metrics_api.hpp"

namespace mainstay::metrics {

JobActor::JobActor(caf::actor_config& config, std::string name, Find find)
    : caf::event_based_actor{config}, name_{std::move(name)}, find_{std::move(find)} {}

caf::behavior JobActor::make_behavior() {
  kit::route_errors(*this, name_);
  send(this, MetricsTick{});
  return {[this](MetricsTick) { on_tick(); }};
}

void JobActor::on_tick() {
  constexpr Millis find_every{20};
  const std::optional<Job> job = find_();
  if (job) job->work();
  delayed_send(this, job ? job->every : find_every, MetricsTick{});
}

}  // namespace mainstay::metrics
