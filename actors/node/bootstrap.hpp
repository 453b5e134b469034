// The bootstrap actor brings this node into its cluster and keeps the list of peer links up to
// date. It has its own thread, because forming a cluster blocks on the disk. Its name in the log is
// "steward".
//
// An empty node is a node whose data directory belongs to no cluster yet. When all configured nodes
// are empty, the node with the lowest ID creates the cluster. It sends the others a formation
// offer, which holds the cluster ID and the initial membership
// (runtime/replication/consensus/formation.hpp).
//
//   - An empty node creates the cluster, accepts an offer, or joins an existing cluster.
//   - A node that is not in the membership asks to be added.
//   - A node whose data has diverged from the majority restarts and rebuilds its data, unless it
//     holds writes that the other nodes have lost.
//   - If a member has moved, the actor asks the leader to store the member's current addresses.
//   - Nodes that were restored together wait for each other (bootstrap_restored.cpp).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/admin/admin_api.hpp"
#include "actors/kit/type_ids.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"
#include "runtime/replication/consensus/formation.hpp"
#include "runtime/replication/consensus/restored_formation.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::node {

// The actor's periodic timer message.
struct BootstrapTick {};

struct BootstrapOptions {
  consensus::Member self;                 // This node, with the addresses that it advertises.
  std::vector<consensus::Member> listed;  // The configured peers. Empty for a single node.
  Millis tick{250};
  // How long an empty node waits for a formation offer after it has met a node of an existing
  // cluster. After this time it joins as a new member.
  Millis offer_wait{2000};
};

// The callbacks through which the bootstrap actor acts. The node sets them, and they must not
// block.
struct BootstrapPorts {
  std::function<void(NodeId, wire::Body)> send;
  std::function<void(peer_link::SetPeers)> set_peers;
  std::function<void(admin::RunAdminRequest)> administer;
  // Reports that the node belongs to this cluster, so that the replica can start.
  std::function<void(ClusterId)> formed;
  // Ends the process, so that the node rebuilds its data after the restart.
  std::function<void(const std::string& evidence)> restart;
  // An optional callback that publishes why this node cannot start, such as the restored nodes that
  // it still waits for. It receives "" when the wait has ended.
  std::function<void(const std::string&)> show_restore_wait = nullptr;
  // An optional callback that is asked while all configured nodes are empty. Its error says why
  // they must not form a cluster, and is `busy` while that is not known yet.
  std::function<Result<void>()> may_form = nullptr;
};

class Bootstrap final : public caf::event_based_actor {
 public:
  // `store` and `random` must outlive the actor.
  Bootstrap(caf::actor_config& config, BootstrapOptions options, store::NodeStore& store,
            Random& random, std::shared_ptr<const replica::Published<replica::View>> view,
            std::shared_ptr<const BootstrapPorts> ports);

  caf::behavior make_behavior() override;
  const char* name() const override { return "steward"; }

 private:
  void on_peer_up(const peer_link::PeerUp& up);
  void on_peer_down(const peer_link::PeerDown& down);
  void on_frame(const peer_link::FrameReceived& received);
  void on_bootstrap_tick();
  void on_quarantined(const replica::Quarantined& event);

  // Runs at startup. Resumes the stored cluster, or forms a cluster if this is the only node.
  void begin();
  // Forms a cluster if all configured nodes are empty, this node has the lowest ID, and
  // BootstrapPorts::may_form allows it.
  void form_if_all_empty();
  void show_obstacle(const std::string& obstacle);
  // Stores the cluster ID and the membership, and lets the replica start. `how` says how the node
  // came to belong to the cluster, and is logged.
  void become_formed(ClusterId cluster, const consensus::Membership& initial, const char* how);
  // Reads the initial membership from the log into `offer_`.
  void remember_offer();
  // Sends `offer_`, the cluster ID and initial membership, to a peer that is one of the initial
  // members.
  void offer_to(const peer_link::PeerUp& peer);
  // Joins a peer's existing cluster as a new member if no formation offer (an invitation to be a
  // founding member) has arrived within `offer_wait`.
  void join_if_due();
  // Asks the peers to add this node while it is not a member.
  void request_membership();
  // Returns whether `membership` lists this node's ID with another incarnation. An incarnation is
  // the random ID of a node's data directory.
  bool is_replaced_in(const consensus::Membership& membership) const;
  // Tells the peer link actor which nodes to connect to.
  void keep_links();
  // Returns the member with its current addresses if they differ from the stored addresses. `alone`
  // is true in a cluster of one node.
  std::optional<consensus::Member> moved(const consensus::Member& stored, bool alone) const;
  void store_new_addresses();
  void log_lost_writes(const std::string& evidence) const;
  // These form the cluster after a restore of all nodes (bootstrap_restored.cpp). Each node
  // announces a fingerprint of its restored data and waits. Once all fingerprints match, the node
  // with the lowest ID writes the first membership (`founders`), and all nodes start.
  bool begin_restored();
  void announce_restored(const peer_link::PeerUp& peer);
  void report_missing_restored();
  void on_restored_frame(NodeId from, const wire::FormationOffer& frame);
  void form_restored(const consensus::Membership& founders);
  void start_restored(const char* how);

  const BootstrapOptions options_;
  store::NodeStore& store_;
  Random& random_;
  const std::shared_ptr<const replica::Published<replica::View>> view_;
  const std::shared_ptr<const BootstrapPorts> ports_;
  consensus::Formation formation_;
  // The cluster ID and the initial membership. Once this node has a cluster, it keeps sending them
  // to founding members that have no cluster yet.
  std::optional<wire::FormationOffer> offer_;
  // Set while this node waits for the other restored nodes.
  std::optional<consensus::RestoredFormation> restored_;
  // A fingerprint of the restored data at the start of this node's log, or 0 if the log does not
  // start with a restore. Nodes that have restored the same data have the same fingerprint.
  std::uint64_t fingerprint_ = 0;
  consensus::Index restored_entry_ = 0;  // The index of the last restored entry.
  std::set<NodeId> mismatched_;          // The nodes whose restored data differs from this node's.
  MonotonicTime next_restored_log_{};
  // The connected peers.
  std::map<NodeId, peer_link::PeerUp> up_;
  // The time at which this node, while it had no cluster yet, first met a node that has a cluster.
  std::optional<MonotonicTime> met_formed_;
  bool logged_replaced_ = false;
  std::string obstacle_;  // Why the empty nodes must not form a cluster, or "".
  // For each node, the deadline of the last request to store its addresses.
  std::map<NodeId, MonotonicTime> address_requests_;
};

}  // namespace mainstay::node

MAINSTAY_BEGIN_MESSAGES(node)
MAINSTAY_MESSAGE(node, mainstay::node::BootstrapTick)
MAINSTAY_END_MESSAGES(node)
