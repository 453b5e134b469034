// What a replica shows of itself.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/consensus/core.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::replica {

// Who leads now, as this node knows it. none: nobody.
struct LeaderChanged {
  NodeId leader;
  Incarnation incarnation;  // of the leader
  consensus::Term term = 0;
};

// How this node and the voters keep up with the leader (participation.hpp).
struct Participation {
  bool caught_up = false;
  bool needs_snapshot = false;
  consensus::Index leader_commit = 0;  // 0: unknown
  // This node has applied everything that was committed at this time. At first: when it started.
  MonotonicTime current_as_of{};
  // The leader's report. `voters` is 0 without a leader, and with a leader before release 0.6.0.
  std::uint64_t voters = 0;
  std::uint64_t voters_taking_part = 0;
  bool takes_part = false;
  std::vector<NodeId> members_taking_part;  // leaders only
  // Without this node, too few of the voters that take part have free disk space for a quorum.
  bool space_needed = false;
  std::vector<NodeId> members_space_needed;  // leaders only
};

struct View {
  Participation participation;  // filled in by the replica actor
  consensus::Status status;
  ClockStatus clock;
  Incarnation incarnation;
  // Peers with a live link, and this node; the newest version of the cluster that each can apply.
  std::map<NodeId, record::ClusterVersion> connected;
  record::ClusterVersion version = 1;  // of the cluster, as applied here
  MonotonicTime leader_contact{};      // last time a leader was known
  MonotonicTime published{};           // when this view was made; old: the replica does not run
  consensus::Index checked_index = 0;
  bool hashes_agree = true;
  bool no_majority = false;
  bool quarantined = false;
  std::string lost_writes;  // Not empty: why this node keeps writes that the cluster has lost.
  bool draining = false;
  bool member = false;  // this (id, incarnation) is in the membership
};

}  // namespace mainstay::replica
