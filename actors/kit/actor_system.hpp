// The configuration of the process's CAF actor system. The settings are based on measurements,
// which docs/design.md describes.
#pragma once

#include <cstddef>

#include <caf/actor_system_config.hpp>

#include "runtime/base/time.hpp"

namespace mainstay::kit {

struct SystemOptions {
  // Loads CAF's network module (the middleman). Tests without peer links turn this off.
  bool networking = true;
  // Runs all actors on one thread, with a clock that the test advances. This is for tests only,
  // and `networking` must be false.
  bool virtual_time = false;
  std::size_t scheduler_threads = 2;
  // The interval between heartbeats on a connection to another node. A connection that carries no
  // data for `silence_max` is closed. `silence_max` must be at least 10 heartbeat intervals,
  // because heartbeats share a queue with the payload.
  Millis heartbeat{500};
  Millis silence_max{5'000};
};

// Pass this to the constructor of caf::actor_system. It must outlive the actor system.
class ActorSystemConfig final : public caf::actor_system_config {
 public:
  explicit ActorSystemConfig(const SystemOptions& options = {});
};

}  // namespace mainstay::kit
