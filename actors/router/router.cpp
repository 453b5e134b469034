#include "actors/router/router.hpp"

#include <utility>
#include <vector>

#include <caf/actor_registry.hpp>
#include <caf/send.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::router {

namespace {

constexpr Millis tick_every{20};

}  // namespace

Router::Router(caf::actor_config& config, NodeId node, std::uint64_t random, Glance glance,
               SendFrame send_frame)
    : kit::NetworkActor{config},
      node_{node},
      send_frame_{std::move(send_frame)},
      // The first call ID is random. It is halved so that the IDs cannot overflow.
      calls_{node, random / 2, std::move(glance), std::bind_front(&Router::forward, this)},
      random_{random} {}

caf::behavior Router::make_behavior() {
  kit::route_errors(*this, "router");
  system().registry().put(registry_name, caf::actor_cast<caf::strong_actor_ptr>(this));
  set_down_handler([this](const caf::down_msg& down) {
    std::erase_if(runners_, [&down](const auto& one) { return one.second == down.source; });
  });
  return {
      [this](RouteCall& request) { on_route_call(request); },
      [this](CallsAnswered& answered) { on_calls_answered(answered); },
      [this](peer_link::FrameReceived& received) { on_frame(received.frame); },
      [this](const RouterTick&) { on_router_tick(); },
      [this](const RunnerStarted& started) { on_runner_started(started); },
      [this](const peer_link::PeerUp& up) { on_peer_up(up); },
      [this](const peer_link::PeerDown& down) { peers_.erase(down.node); },
      [](const peer_link::PeerCongested&) {},
  };
}

void Router::on_exit() {
  system().registry().erase(registry_name);
  runners_.clear();
  // Expire all pending calls, so that each caller gets a response.
  calls_.tick(MonotonicTime::max());
}

void Router::on_route_call(RouteCall& request) {
  calls_.add(std::move(request), kit::now_of(*this));
  keep_ticking();
}

void Router::on_runner_started(const RunnerStarted& started) {
  runners_[started.shard] = started.runner;
  monitor(started.runner);
  calls_.on_runner_started(kit::now_of(*this));
}

void Router::on_calls_answered(CallsAnswered& answered) {
  for (auto& [origin, reply] : answered.replies) {
    if (origin == node_)
      calls_.on_reply(std::move(reply), kit::now_of(*this));
    else
      send_frame_({origin, {}, first_group, std::move(reply)});
  }
}

void Router::on_frame(wire::Frame& frame) {
  if (auto* reply = std::get_if<wire::ActorReply>(&frame.body))
    return calls_.on_reply(std::move(*reply), kit::now_of(*this));
  const auto* call = std::get_if<wire::ActorCall>(&frame.body);
  if (call == nullptr || deliver(frame.from, *call)) return;
  if (call->is_relayed) return relay(frame.from, *call);
  send_frame_({frame.from,
               {},
               first_group,
               wire::ActorReply{.error = Errc::not_leader, .text = {}, .id = call->id}});
}

void Router::on_peer_up(const peer_link::PeerUp& up) {
  peers_.insert(up.node);
}

void Router::on_router_tick() {
  is_ticking_ = false;
  calls_.tick(kit::now_of(*this));
  keep_ticking();
}

void Router::keep_ticking() {
  if (!calls_.empty() && !std::exchange(is_ticking_, true))
    remind(tick_every, caf::make_message(RouterTick{}));
}

bool Router::forward(NodeId node, const wire::ActorCall& call) {
  if (node == node_) return deliver(node_, call);
  if (call.is_relayed) {
    std::vector<NodeId> others{peers_.begin(), peers_.end()};
    std::erase(others, node);
    if (others.empty()) return false;
    node = others[random_.between(0, others.size() - 1)];
  }
  if (!peers_.contains(node)) return false;
  send_frame_({node, {}, first_group, call});
  return true;
}

void Router::relay(NodeId origin, const wire::ActorCall& call) {
  // The third argument is `is_patient`. `false` makes the relayed call fail at once if its shard is
  // not running, because the node `origin` retries the call itself.
  RouteCall request{call, kit::now_of(*this) + Millis{call.within_ms}, false,
                    [this, origin, id = call.id](wire::ActorReply reply) {
                      // If the outcome is unknown, no reply is sent. The node `origin` then treats
                      // this copy of the call as lost and keeps retrying.
                      if (reply.error == Errc::outcome_unknown) return;
                      reply.id = id;
                      send_frame_({origin, {}, first_group, std::move(reply)});
                    }};
  on_route_call(request);
}

bool Router::deliver(NodeId origin, const wire::ActorCall& call) {
  const auto runner = runners_.find(placement::shard_name(call.kind, call.shard));
  if (runner == runners_.end()) return false;
  caf::anon_send(runner->second, RunCall{origin, call});
  return true;
}

}  // namespace mainstay::router
