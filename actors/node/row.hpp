// The types that make up one row of the node's table of actors (actors.hpp).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/send.hpp>

#include "actors/kit/network_actor.hpp"
#include "actors/kit/supervisor.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"

namespace mainstay::node {

// A shared, thread-safe holder for an actor's current handle. Senders use the slot instead of the
// handle, so they still reach the actor after it has restarted. Copies refer to the same slot and
// keep it alive, so a copy can serve as a send callback (a port).
//
// A message is lost if the actor is not running, as it could be on a network. Each sender is
// responsible for its own retries.
class Slot {
 public:
  void set(caf::actor handle) const {
    handle_->set(std::make_shared<const caf::actor>(std::move(handle)));
  }
  caf::actor get() const { return *handle_->get(); }
  template <class Message>
  void send(Message message) const {
    if (const caf::actor handle = get()) caf::anon_send(handle, std::move(message));
  }
  template <class Message>
  void operator()(Message message) const {
    send(std::move(message));
  }

 private:
  std::shared_ptr<replica::Published<caf::actor>> handle_ =
      std::make_shared<replica::Published<caf::actor>>();
};

enum class Supervisor : std::uint8_t {
  node,  // Runs from the node's start.
  // Runs once the node belongs to a cluster. Its actors may read the log when they start.
  replication,
};
// Returns the component name in the supervisor's log lines. These names are released and must not
// change, because users filter logs by them.
constexpr const char* component_of(Supervisor supervisor) {
  return supervisor == Supervisor::node ? "house" : "group";
}

// The argument of a row's start function, which spawns the actor on the right thread.
struct Start {
  kit::StartContext& context;
  bool own_thread;

  template <class Actor, class... Args>
  Result<caf::actor> spawn(Args&&... args) const {
    // An actor that is not a NetworkActor always gets its own thread. It does not use CAF's shared
    // scheduler threads, because the child actors of services run there and may block them.
    if (own_thread || !std::is_base_of_v<kit::NetworkActor, Actor>)
      return context.spawn<Actor, caf::detached>(std::forward<Args>(args)...);
    return context.spawn<Actor>(std::forward<Args>(args)...);
  }
};

struct Row {
  std::string name;
  Supervisor supervisor = Supervisor::node;
  // If true, a failure of the actor stops the process (guarantee P7 in docs/guarantees.md).
  // Otherwise only this actor is restarted.
  bool critical = false;
  // If true, the node can serve without the actor, so repeated failures only delay its restarts.
  bool optional = false;
  // The reason why the actor needs its own thread, for example that it blocks or must not be
  // delayed. Null if the actor never blocks, apart from reading old log entries for a follower.
  // Such an actor runs on the network thread if it is a kit::NetworkActor.
  const char* own_thread = nullptr;
  // The kinds of frames that it receives from other nodes.
  std::vector<peer_link::BodyKind> frames = {};
  bool needed = true;  // False if this node's configuration does not use the actor.
  std::function<Result<caf::actor>(const Start&)> start = {};
  Slot slot = {};
};

template <class... Bodies>
std::vector<peer_link::BodyKind> frames_of() {
  return {peer_link::kind_of<Bodies>()...};
}

}  // namespace mainstay::node
