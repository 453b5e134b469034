// Publishes the metrics of one shard of durable actors, whose names begin with
// mainstay_service_actor_. docs/actor-reference.md lists them. Use it only on the runner's
// thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "actors/kit/service.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/base/metrics/registry.hpp"

namespace mainstay::runner {

class RunnerMetrics {
 public:
  // The references must outlive the object.
  RunnerMetrics(service::Self& self, metrics::Registry& registry, const std::string& kind)
      : self_{self}, registry_{registry}, kind_{kind} {}

  void add(const actor::Shard::Report& news);
  // `restarts` counts the ends of the shard's worker since the runner has started.
  void show(Millis lag, std::size_t deferred_actors, std::uint64_t restarts);

 private:
  void count(const std::string& name, const char* help, std::uint64_t more);
  void add_method(const std::string& name, const actor::Shard::MethodReport& news);

  service::Self& self_;
  metrics::Registry& registry_;
  const std::string& kind_;
  std::uint64_t restarts_ = 0;
  // The program's own counters and methods that have a series. Their numbers are limited.
  std::set<std::string> counters_, methods_;
};

}  // namespace mainstay::runner
