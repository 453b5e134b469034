// The router actor sends calls of durable actors to the node that runs their shard. It also passes
// arriving calls to this node's runners, the services that each execute one shard. CallTable holds
// the retry logic. The actor runs on the network thread. If it fails, it is restarted without
// affecting other actors.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "actors/kit/network_actor.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/router/call_table.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::router {

struct RouterTick {};

class Router final : public kit::NetworkActor {
 public:
  using SendFrame = std::function<void(peer_link::SendFrame)>;

  Router(caf::actor_config& config, NodeId node, std::uint64_t random, Glance glance,
         SendFrame send_frame);

  caf::behavior make_behavior() override;
  const char* name() const override { return "router"; }
  void on_exit() override;

 private:
  void on_route_call(RouteCall& request);
  void on_runner_started(const RunnerStarted& started);
  void on_calls_answered(CallsAnswered& answered);
  void on_frame(wire::Frame& frame);
  void on_peer_up(const peer_link::PeerUp& up);
  void on_router_tick();
  void keep_ticking();
  // Sends a call towards `node`. If `is_relayed` is set, the call goes to a random third node.
  // Returns false if there is no route.
  bool forward(NodeId node, const wire::ActorCall& call);
  // Routes a call on behalf of `origin`, which cannot reach the shard's node itself.
  void relay(NodeId origin, const wire::ActorCall& call);
  // Passes a call to the shard's runner on this node. Returns false if there is no such runner.
  bool deliver(NodeId origin, const wire::ActorCall& call);

  const NodeId node_;
  const SendFrame send_frame_;
  CallTable calls_;
  std::map<std::string, caf::actor> runners_;  // The key is the shard's name.
  std::set<NodeId> peers_;  // The connected peers whose release supports actor calls.
  SeededRandom random_;
  bool is_ticking_ = false;
};

}  // namespace mainstay::router

MAINSTAY_OWN_MESSAGE(mainstay::router::RouterTick)
