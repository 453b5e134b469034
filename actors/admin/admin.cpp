#include "actors/admin/admin.hpp"

#include <utility>

#include <fmt/format.h>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"

namespace mainstay::admin {

namespace {

constexpr Millis tick{20};

// Rejects an add_member request (`wanted`) for an existing member (`stored`) if it contradicts the
// addresses or the incarnation that the node advertises (`running`). A wrong address would cut the
// member off at its next connection, and a wrong incarnation would cut it off at once.
Result<void> check_running_member(const consensus::Member& wanted, const consensus::Member& stored,
                                  const consensus::Member& running) {
  // The running node has a different data directory than the stored member. It is therefore a
  // replacement for that member, and the request is allowed.
  if (running.incarnation != stored.incarnation) return {};
  if (wanted.incarnation && wanted.incarnation != running.incarnation)
    return fail(Errc::conflict,
                fmt::format("node {} is already a member and is running with incarnation {}, not "
                            "{}. The incarnation is the ID of a node's data directory. Check the "
                            "node ID, or stop that node before you replace it",
                            stored.id.value, running.incarnation.value, wanted.incarnation.value));
  const auto is_known = [&wanted, &stored, &running](std::string consensus::Member::*address) {
    return wanted.*address == stored.*address || wanted.*address == running.*address;
  };
  if (is_known(&consensus::Member::peer_address) && is_known(&consensus::Member::api_address))
    return {};
  return fail(Errc::conflict,
              fmt::format("node {} is running with the peer address {} and the API address {}. To "
                          "move the node, first change these addresses in its configuration file "
                          "(cluster.peers, or peer.advertise and api.advertise) and restart it",
                          stored.id.value, running.peer_address, running.api_address));
}

}  // namespace

Admin::Admin(caf::actor_config& config, NodeId node,
             std::shared_ptr<const replica::Published<replica::View>> view,
             std::shared_ptr<const Ports> ports, const consensus::Member& self)
    : caf::event_based_actor{config},
      node_{node},
      view_{std::move(view)},
      ports_{std::move(ports)},
      running_{{node, self}} {
  // Request IDs start at the clock's value, so they exceed those of an earlier instance of this
  // actor.
  requests_.emplace(static_cast<std::uint64_t>(kit::now_of(*this).time_since_epoch().count()));
}

caf::behavior Admin::make_behavior() {
  kit::route_errors(*this, "admin");
  return {
      [this](RunAdminRequest& request) { on_run_admin_request(request); },
      [this](const replica::AdministerReply& event) { on_reply(event.reply); },
      [this](const peer_link::FrameReceived& received) {
        if (const auto* reply = std::get_if<wire::AdminReply>(&received.frame.body))
          on_reply(*reply);
      },
      [this](AdminTick) { on_admin_tick(); },
      [this](const peer_link::PeerUp& up) { on_peer_up(up); },
      [this](const peer_link::PeerDown& down) { running_.erase(down.node); },
      [](const peer_link::PeerCongested&) {},
  };
}

void Admin::on_run_admin_request(RunAdminRequest& request) {
  if (request.request.kind == wire::AdminRequest::Kind::add_member) return add_member(request);
  const NodeId node = request.request.member.id;
  if (is_for_the_node(request.request) && node != node_ &&
      view_->get()->status.membership.find(node) == nullptr)
    return request.done(fail(Errc::not_found, "node " + to_string(node) + " is not a member"));
  if (request.request.kind == wire::AdminRequest::Kind::end_drain && node != node_ &&
      !running_.contains(node))
    return request.done(
        fail(Errc::not_ready,
             fmt::format("cannot end the drain of node {0}, because node {1} has no connection "
                         "to it. If node {0} is running, send the request to its address. A "
                         "restart also ends the drain",
                         node.value, node_.value)));
  requests_->add(std::move(request.request), request.deadline, std::move(request.done));
  pump();
}

void Admin::add_member(RunAdminRequest& request) {
  const consensus::Member& wanted = request.request.member;
  const auto view = view_->get();
  std::string success;
  if (const consensus::Member* stored = view->status.membership.find(wanted.id)) {
    if (const auto running = running_.find(wanted.id); running != running_.end())
      if (const auto good = check_running_member(wanted, *stored, running->second); !good)
        return request.done(Failure{good.error()});
    // The default success message says that the node is a learner. That would be wrong if the
    // request only changes the addresses of an existing voter.
    const bool keeps_incarnation = !wanted.incarnation || wanted.incarnation == stored->incarnation;
    if (keeps_incarnation && stored->role == consensus::MemberRole::voter)
      success = fmt::format(
          "node {} is a member: it remains a voter, with the addresses {} (for peers) and {} (for "
          "clients)",
          wanted.id.value, wanted.peer_address, wanted.api_address);
  }
  requests_->add(std::move(request.request), request.deadline, std::move(request.done),
                 std::move(success));
  pump();
}

void Admin::on_peer_up(const peer_link::PeerUp& up) {
  consensus::Member& peer = running_[up.node];
  peer.incarnation = up.incarnation;
  peer.peer_address = up.hello.peer_address;
  peer.api_address = up.hello.api_address;
}

void Admin::on_reply(const wire::AdminReply& reply) {
  requests_->answered(reply, kit::now_of(*this));
  pump();
}

void Admin::on_admin_tick() {
  ticking_ = false;
  requests_->expire(kit::now_of(*this));
  pump();
}

// Sends the requests that are due, and keeps the timer running while any request is pending.
void Admin::pump() {
  const auto view = view_->get();
  for (auto& [to, request] : requests_->due(kit::now_of(*this), view->status.leader)) {
    if (to == node_)
      ports_->replica(replica::Administer{std::move(request)});
    else
      ports_->send(to, Incarnation{}, std::move(request));
  }
  if (requests_->empty() || std::exchange(ticking_, true)) return;
  delayed_send(this, tick, AdminTick{});
}

}  // namespace mainstay::admin
