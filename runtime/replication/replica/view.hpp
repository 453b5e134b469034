// The snapshot of its status that a replica publishes to the rest of the node.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/replication/consensus/core.hpp"

namespace mainstay::replica {

// The current leader according to this node. `leader` is empty if there is none.
struct LeaderChanged {
  NodeId leader;
  Incarnation incarnation;  // The leader's incarnation.
  consensus::Term term = 0;
};

// How well this node and the voters keep up with the leader (participation.hpp).
struct Participation {
  bool caught_up = false;
  // True if the leader has offered a snapshot that this node has not installed yet.
  bool needs_snapshot = false;
  consensus::Index leader_commit = 0;  // 0 if unknown.
  // This node has applied everything that was committed at this time. Initially, it is the node's
  // start time.
  MonotonicTime current_as_of{};
  // The number of all voters, and the number of voters that take part, as the leader reported them.
  // A voter takes part if it is connected, caught up and not draining. `voters` is 0 until a leader
  // has reported it.
  std::uint64_t voters = 0;
  std::uint64_t voters_taking_part = 0;
  bool takes_part = false;
  std::vector<NodeId> members_taking_part;  // Set only on the leader.
  // True if this node is needed for a quorum of participating voters that have free disk space.
  bool space_needed = false;
  // The voters whose free disk space is needed for a quorum (see `space_needed`). Set only on the
  // leader.
  std::vector<NodeId> members_space_needed;
};

struct View {
  Participation participation;  // Filled in by the replica actor.
  consensus::Status status;
  ClockStatus clock;
  Incarnation incarnation;
  // This node and its connected peers, each with the newest cluster version that it can apply.
  std::map<NodeId, record::ClusterVersion> connected;
  record::ClusterVersion version = 1;  // The cluster version that this node has applied.
  MonotonicTime leader_contact{};      // The last time at which a leader was known.
  // When this view was created. An old value means that the replica is not running.
  MonotonicTime published{};
  // The next three fields describe the comparison of the nodes' state hashes. `checked_index` is
  // the last log index at which a majority agreed. `no_majority` means that no hash had a majority.
  consensus::Index checked_index = 0;
  bool hashes_agree = true;
  bool no_majority = false;
  // True if this node's data is not trusted, so that it neither votes nor campaigns.
  bool quarantined = false;
  // If not empty, this node holds writes that the cluster has lost, and the text explains why.
  std::string lost_writes;
  bool draining = false;
  bool member = false;  // Whether the membership contains this node's ID and incarnation.
};

}  // namespace mainstay::replica
