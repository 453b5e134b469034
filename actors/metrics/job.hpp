// An actor that calls one function periodically. It needs its own thread if the function blocks.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <caf/event_based_actor.hpp>

#include "runtime/base/time.hpp"

namespace mainstay::metrics {

struct Job {
  std::string name;
  Millis every{};
  std::function<void()> work;
};

class JobActor final : public caf::event_based_actor {
 public:
  // A Find function returns the job to run. The actor starts before the daemon has supplied its
  // job, so the function returns nothing until then. The actor calls it on every tick.
  using Find = std::function<std::optional<Job>()>;
  JobActor(caf::actor_config& config, std::string name, Find find);

  caf::behavior make_behavior() override;
  const char* name() const override { return name_.c_str(); }

 private:
  void on_tick();

  const std::string name_;
  const Find find_;
};

}  // namespace mainstay::metrics
