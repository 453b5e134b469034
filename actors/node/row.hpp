// What a row of the table of actors is made of (actors.hpp).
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

// Where the handle of an actor is, so that a restarted one is found by those that speak to it.
// Messages to an actor that does not run at the moment are lost, as over a network: every sender
// repeats by its own rules. Thread-safe. Copies are the same slot: a port is one, and lives as long
// as who tells something through it.
class Slot {
 public:
  void set(caf::actor handle) const {
    handle_->set(std::make_shared<const caf::actor>(std::move(handle)));
  }
  caf::actor get() const { return *handle_->get(); }
  template <class Message>
  void tell(Message message) const {
    if (const caf::actor handle = get()) caf::anon_send(handle, std::move(message));
  }
  template <class Message>
  void operator()(Message message) const {
    tell(std::move(message));
  }

 private:
  std::shared_ptr<replica::Published<caf::actor>> handle_ =
      std::make_shared<replica::Published<caf::actor>>();
};

enum class Supervisor : std::uint8_t {
  node,         // from the start
  replication,  // once the node belongs to a cluster; its start functions may read the log
};
// The component of its log lines. Released: whoever filters them knows these names.
constexpr const char* component_of(Supervisor supervisor) {
  return supervisor == Supervisor::node ? "house" : "group";
}

// What a row starts its actor with.
struct Start {
  kit::StartContext& context;
  bool own_thread;

  template <class Actor, class... Args>
  Result<caf::actor> spawn(Args&&... args) const {
    // The scheduler's threads are left to the children of services, which may block them.
    if (own_thread || !std::is_base_of_v<kit::NetworkActor, Actor>)
      return context.spawn<Actor, caf::detached>(std::forward<Args>(args)...);
    return context.spawn<Actor>(std::forward<Args>(args)...);
  }
};

struct Row {
  std::string name;
  Supervisor supervisor = Supervisor::node;
  bool critical = false;  // its failure stops the process (promise P7); the others restart alone
  bool optional = false;  // The node serves without it, so it backs off if it keeps failing.
  // Why it has a thread of its own: what it does may block, or must not be held up by others. Null:
  // it waits for nothing, but for reads of old log entries that a follower still needs. Then it is
  // on the network's thread (kit::NetworkActor) if it can be.
  const char* own_thread = nullptr;
  std::vector<peer_link::BodyKind> frames = {};  // that it takes from other nodes
  bool needed = true;                            // with this configuration
  std::function<Result<caf::actor>(const Start&)> start = {};
  Slot slot = {};
};

template <class... Bodies>
std::vector<peer_link::BodyKind> frames_of() {
  return {peer_link::kind_of<Bodies>()...};
}

}  // namespace mainstay::node
