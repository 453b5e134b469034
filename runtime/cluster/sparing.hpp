// Decides whether a node can be stopped without interrupting the cluster. `GET /sparez`, the
// upgrader and the tool all use this rule. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::cluster {

enum class SpareReason : std::uint8_t {
  quorum_remains,
  not_a_voter,
  quorum_at_risk,
  too_few_voters,  // waiting does not change this answer
  no_leader,
  old_leader,  // a leader before 0.6.0 does not report which voters take part
};
std::string_view to_string(SpareReason reason);

struct Sparing {
  SpareReason reason = SpareReason::no_leader;
  std::string detail;  // a sentence that names the node

  bool ok() const {
    return reason == SpareReason::quorum_remains || reason == SpareReason::not_a_voter;
  }
};

constexpr std::uint64_t quorum_of(std::uint64_t voters) {
  return voters / 2 + 1;
}

// Decides for a voter, given how many of the other voters take part. `space_needed` is as in
// MemberView. `members` includes the learners, which are about to become voters.
Sparing can_spare_voter(NodeId node, std::uint64_t voters, std::uint64_t others_taking_part,
                        bool space_needed, std::size_t members);
Sparing can_spare_non_voter(NodeId node);

// The leader's view can decide for any node. Another node's view can decide only for that node.
Sparing can_spare(const ClusterView& view, NodeId node);

// Open links outlive a certificate, but no new link can be made with it. `view` is any node's own.
Sparing unless_certificate_expired(Sparing answer, const ClusterView& view, WallTime now);

}  // namespace mainstay::cluster
