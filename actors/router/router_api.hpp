// Messages of the router, which carries calls of durable actors to the node that runs their shard.
// On that node, a service called the runner executes the shard's calls.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/atom.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/wire/actor_frames.hpp"

namespace mainstay::router {

// Runners find the router under this name in the registry of the actor system.
inline constexpr caf::atom_value registry_name = caf::atom("router");

// A call from the API. `done` is called exactly once.
//
// The error not_leader means that no runner has received the call. If `is_patient` is set, the
// router waits for a runner until the deadline. Otherwise the call fails as soon as the router
// finds no runner.
struct RouteCall {
  wire::ActorCall call;
  MonotonicTime deadline;
  bool is_patient = false;
  std::function<void(wire::ActorReply)> done;
};

// Registers a runner for a shard. The registration lasts until the runner exits.
struct RunnerStarted {
  std::string shard;
  caf::actor runner;
};

// Passes a call to a runner. `origin` is the node whose router waits for the reply.
struct RunCall {
  NodeId origin;
  wire::ActorCall call;
};

// A runner's replies, each paired with the node that sent the call.
struct CallsAnswered {
  std::vector<std::pair<NodeId, wire::ActorReply>> replies;
};

}  // namespace mainstay::router

MAINSTAY_OWN_MESSAGE(mainstay::router::CallsAnswered)
MAINSTAY_OWN_MESSAGE(mainstay::router::RouteCall)
MAINSTAY_OWN_MESSAGE(mainstay::router::RunCall)
MAINSTAY_OWN_MESSAGE(mainstay::router::RunnerStarted)
