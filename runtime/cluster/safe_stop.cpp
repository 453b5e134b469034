#include "runtime/cluster/safe_stop.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace mainstay::cluster {

namespace {

const MemberView* member_in(const ClusterView& view, NodeId node) {
  const auto at = std::ranges::find(view.members, node, &MemberView::id);
  return at == view.members.end() ? nullptr : &*at;
}

StopSafety unknown_quorum(NodeId node) {
  return {StopSafetyReason::no_leader,
          fmt::format("cannot tell whether node {} can be stopped, because no leader has reported "
                      "the state of the voters. Run `mainstay doctor`",
                      node.value)};
}

}  // namespace

std::string_view to_string(StopSafetyReason reason) {
  constexpr std::array<std::string_view, 5> names{"quorum_remains", "not_a_voter", "quorum_at_risk",
                                                  "too_few_voters", "no_leader"};
  return names.at(static_cast<std::size_t>(reason));
}

StopSafety can_stop_voter_safely(NodeId node, std::uint64_t voters,
                                 std::uint64_t others_taking_part, bool space_needed,
                                 std::size_t members) {
  const std::uint64_t quorum = quorum_of(voters);
  // With one or two voters, the quorum needs all of them. If there are three or more members, this
  // is temporary, because the learners will be promoted.
  if (voters <= quorum && members > quorum_of(members))
    return {StopSafetyReason::quorum_at_risk,
            fmt::format("stopping node {} would interrupt the cluster, because a new or replaced "
                        "node has not become a voter yet",
                        node.value)};
  if (voters <= quorum)
    return {StopSafetyReason::too_few_voters,
            fmt::format("stopping node {} would interrupt the cluster, because the cluster has "
                        "fewer than three voters",
                        node.value)};
  const std::string count =
      fmt::format("a quorum needs {} voters, and {} of the other {} voters {} ready", quorum,
                  others_taking_part, voters - 1, others_taking_part == 1 ? "is" : "are");
  if (others_taking_part >= quorum && space_needed)
    return {StopSafetyReason::quorum_at_risk,
            fmt::format("stopping node {} would interrupt writes, because fewer than {} of the "
                        "other voters have enough free disk space. Free some space on the nodes "
                        "that `mainstay status` marks as LOW",
                        node.value, quorum)};
  if (others_taking_part >= quorum)
    return {StopSafetyReason::quorum_remains,
            fmt::format("node {} can be stopped: {}", node.value, count)};
  return {StopSafetyReason::quorum_at_risk,
          fmt::format("stopping node {} would interrupt the cluster: {}", node.value, count)};
}

StopSafety can_stop_non_voter_safely(NodeId node) {
  return {StopSafetyReason::not_a_voter,
          fmt::format("node {} can be stopped, because it is not a voter", node.value)};
}

StopSafety can_stop_safely(const ClusterView& view, NodeId node) {
  const bool leads = view.leader == view.self;
  // `voters` is 0 if no leader has reported the state of the voters.
  if (view.voters == 0 || (!leads && node != view.self)) return unknown_quorum(node);
  const MemberView* member = member_in(view, node);
  const bool takes_part =
      node == view.self ? view.takes_part : member != nullptr && member->takes_part;
  const std::uint64_t other_ready_voters =
      view.voters_taking_part - (takes_part && view.voters_taking_part > 0 ? 1 : 0);
  // On a follower, the member list may be outdated, because the follower may have been promoted
  // without having applied that change. The follower therefore relies on the leader's counts. If
  // the other ready voters already make up all voters, the follower cannot be a voter. In every
  // other case it is treated as one.
  const bool voter = leads ? member != nullptr && member->voter : other_ready_voters < view.voters;
  if (!voter) return can_stop_non_voter_safely(node);
  return can_stop_voter_safely(node, view.voters, other_ready_voters,
                               node == view.self ? view.space_needed : member->space_needed,
                               view.members.size());
}

StopSafety unless_certificate_expired(StopSafety answer, const ClusterView& view, WallTime now) {
  if (answer.reason != StopSafetyReason::quorum_remains || !view.takes_part ||
      view.peer_certificate_expires == 0 ||
      view.peer_certificate_expires > std::chrono::system_clock::to_time_t(now))
    return answer;
  return {
      StopSafetyReason::quorum_at_risk,
      fmt::format("the certificate of node {0} has expired, so a stopped node could not rejoin. "
                  "First run `mainstay certs rotate {0}`, and copy the new files to that node",
                  view.self.value)};
}

}  // namespace mainstay::cluster
