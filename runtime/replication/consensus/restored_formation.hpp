// Forms a cluster from several nodes that were each restored from a backup.
//
// A membership must name each node's incarnation (the random ID of its data directory). Every
// restore generates a new incarnation, so that it cannot recreate a member that has already voted.
// The nodes therefore do not know each other's incarnations yet, and the log of a restored node
// starts with placeholders instead of members. In place of an incarnation, each placeholder holds
// the same fingerprint (hash) of the restored data. No real node is a voter yet.
//
// The nodes announce their fingerprints to each other. When all fingerprints match, the node with
// the lowest ID appends the real membership as the first entry, and signals the others to start.
// This needs every node, and a node that has started no longer announces itself, so the cluster
// forms only once. A node that is restored later also gets the signal to start, and joins as a
// learner.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

// Returns the placeholder membership at the start of a restored node's log.
// REQUIRES: `nodes` has at least two members.
Membership restored_placeholders(std::vector<Member> nodes, Index entry, const Hash128& state_hash);

// A restored node's log starts with a membership of placeholders, which hold a hash of the restored
// data. Returns that hash, or 0 for any other membership.
std::uint64_t restored_fingerprint(const Membership& start);

class RestoredFormation {
 public:
  // REQUIRES: restored_fingerprint(placeholders) is not 0.
  RestoredFormation(const Member& self, Membership placeholders);

  std::uint64_t fingerprint() const { return restored_fingerprint(placeholders_); }

  // Records that `node` has announced this fingerprint. Returns false if it was restored to a
  // different state.
  bool on_waiting(const Member& node, std::uint64_t fingerprint);
  void on_down(NodeId node) { waiting_.erase(node); }

  // Returns the nodes that have not announced the same fingerprint.
  std::vector<NodeId> missing() const;
  // Returns the initial membership of the restored cluster. Returns nullopt unless all nodes have
  // announced the same restored data and this node has the lowest ID.
  std::optional<Membership> founders() const;

 private:
  NodeId self_;
  Membership placeholders_;
  std::map<NodeId, Member> waiting_;
};

}  // namespace mainstay::consensus
