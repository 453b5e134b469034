// The admin actor handles administrative requests, such as membership changes and drains. A drain
// moves leadership and work away from a node before maintenance. The actor forwards each request to
// the replica (the actor that runs Raft) on the leader, or for a drain on the affected node.
// AdminRequests holds the retry logic. If this actor fails, it is restarted without affecting other
// actors.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include <caf/event_based_actor.hpp>

#include "actors/admin/admin_api.hpp"
#include "actors/admin/admin_requests.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"

namespace mainstay::admin {

// The callbacks through which the admin actor sends messages. The node sets them, and they must not
// block.
struct Ports {
  // `replica` sends to this node's replica, and `send` to a peer.
  std::function<void(replica::Administer)> replica;
  std::function<void(NodeId, Incarnation, wire::Body)> send;
};

class Admin final : public caf::event_based_actor {
 public:
  // `self` holds this node's incarnation (the ID of its data directory) and the addresses that it
  // advertises.
  Admin(caf::actor_config& config, NodeId node,
        std::shared_ptr<const replica::Published<replica::View>> view,
        std::shared_ptr<const Ports> ports, const consensus::Member& self = {});

  caf::behavior make_behavior() override;
  const char* name() const override { return "admin"; }
  void on_exit() override { requests_.reset(); }

 private:
  void on_run_admin_request(RunAdminRequest& request);
  void add_member(RunAdminRequest& request);
  void on_peer_up(const peer_link::PeerUp& up);
  void on_reply(const wire::AdminReply& reply);
  void on_admin_tick();
  // Sends the pending requests that are due.
  void pump();

  const NodeId node_;
  const std::shared_ptr<const replica::Published<replica::View>> view_;
  const std::shared_ptr<const Ports> ports_;
  std::optional<AdminRequests> requests_;
  // This node and its connected peers, with the addresses that they advertise.
  std::map<NodeId, consensus::Member> running_;
  bool ticking_ = false;
};

}  // namespace mainstay::admin
