// Forms a cluster from empty nodes, exactly once. The code does no I/O.
//
// Every node is configured with the same initial list of node IDs and addresses. An empty node has
// a random incarnation, which was generated when its data directory was initialized. The node with
// the lowest ID is the coordinator. When all listed nodes have reported that they are empty, it
// generates a cluster ID and stores the initial membership durably. It then offers the cluster ID
// and the membership, with all incarnations, to the other nodes.
//
// A node adopts an offer only if it is empty and the offer lists its own ID and incarnation. A node
// that loses its disk later gets an incarnation that no offer lists, so it joins as a learner
// instead. A formed node repeats the offer to the listed nodes that are still empty, until the
// start of its log has been compacted.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

struct Formed {
  ClusterId cluster;
  Membership initial;
};

// Forms a new cluster for a node that starts with restored records. `self` is the only voter. The
// other nodes in `listed` become learners, with random incarnations as placeholders. When an empty
// node with such an ID asks to join, it replaces its placeholder and is later promoted to a voter.
Formed form_restored(const Member& self, std::vector<Member> listed, Random& random);

class Formation {
 public:
  // `self` has its incarnation set. `listed` holds the configured nodes, including this node,
  // without incarnations.
  Formation(Member self, std::vector<Member> listed);

  // Handles a peer's hello message. If this node is the coordinator and has heard from all listed
  // nodes, it returns the cluster, which the caller must store durably. It returns a cluster at
  // most once.
  std::optional<Formed> on_hello(NodeId from, Incarnation incarnation, bool formed, Random& random);

  // Forms the cluster at once if this node is the only listed node.
  std::optional<Formed> form_alone(Random& random);

  // Returns true if this node must adopt this offer from a formed node, and store it durably.
  bool accepts(const Formed& offer) const;

  // Returns true if a peer already belongs to a cluster and this node does not. This node should
  // then join as a learner.
  bool should_join() const;

 private:
  Member self_;
  std::vector<Member> listed_;
  std::map<NodeId, Incarnation> empty_peers_;
  bool formed_peer_seen_ = false;
  bool done_ = false;
};

}  // namespace mainstay::consensus
