// Decides whether a node is safe to stop, that is, whether the cluster keeps serving without it.
// `GET /sparez`, the upgrader and the command-line tool all use this rule. The functions do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::cluster {

enum class StopSafetyReason : std::uint8_t {
  quorum_remains,
  not_a_voter,
  quorum_at_risk,
  too_few_voters,  // Waiting does not change this result.
  no_leader,
};
std::string_view to_string(StopSafetyReason reason);

struct StopSafety {
  StopSafetyReason reason = StopSafetyReason::no_leader;
  std::string detail;  // A sentence for the operator that names the node.

  bool ok() const {
    return reason == StopSafetyReason::quorum_remains || reason == StopSafetyReason::not_a_voter;
  }
};

constexpr std::uint64_t quorum_of(std::uint64_t voters) {
  return voters / 2 + 1;
}

// Decides whether a voter is safe to stop. `others_taking_part` counts the other voters that
// respond, have caught up and are not draining. `space_needed` is true if the other voters with
// enough free disk space are too few for a quorum. `members` counts the voters and the learners,
// which are about to become voters.
StopSafety can_stop_voter_safely(NodeId node, std::uint64_t voters,
                                 std::uint64_t others_taking_part, bool space_needed,
                                 std::size_t members);
StopSafety can_stop_non_voter_safely(NodeId node);

// Decides whether `node` is safe to stop. The leader's view can decide this for any node. Another
// node's view can decide it only for that node itself.
StopSafety can_stop_safely(const ClusterView& view, NodeId node);

// Changes a positive `answer` to a negative one if the peer certificate of the node that produced
// `view` has expired. Open links keep working after the expiry, but a restarted node could not
// connect again.
StopSafety unless_certificate_expired(StopSafety answer, const ClusterView& view, WallTime now);

}  // namespace mainstay::cluster
