// Groups the members of a cluster by their zone labels. The functions do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::cluster {

struct Zone {
  std::string name;
  std::vector<NodeId> nodes;  // Voters and learners.
  std::vector<NodeId> voters;
};

struct ZoneLayout {
  std::vector<Zone> zones;         // Sorted by name. Empty if no member has a zone label.
  std::vector<NodeId> unlabelled;  // Members that are known to have no zone label.
  std::vector<NodeId> unknown;     // Members whose labels are not known.
  std::uint64_t voters = 0;

  const Zone* find(std::string_view name) const;
  // Returns true if the voters outside the zone form a quorum.
  bool survives_loss_of(const Zone& zone) const;
};

ZoneLayout zone_layout_of(const std::vector<MemberView>& members);

// Fills in the labels that `members` lacks from another node's view.
void learn_labels(std::vector<MemberView>& members, const ClusterView& other);

// True if any member has a zone or a priority other than the default.
bool has_labels(const std::vector<MemberView>& members);

}  // namespace mainstay::cluster
