#include "runtime/cluster/safe_stop.hpp"

#include <gtest/gtest.h>

namespace mainstay::cluster {
namespace {

// Returns the cluster view of node `self`, in which node 1 leads. `taking_part` has one flag for
// each voter.
ClusterView reported_to(std::uint64_t self, const std::vector<bool>& taking_part) {
  ClusterView view;
  view.self = NodeId{self};
  view.leader = NodeId{1};
  for (const bool takes_part : taking_part) {
    MemberView& member = view.members.emplace_back();
    member.id = NodeId{++view.voters};
    member.takes_part = takes_part && self == 1;
    view.voters_taking_part += takes_part ? 1 : 0;
    if (member.id == view.self) view.takes_part = takes_part;
  }
  return view;
}

// Returns why `node` is or is not safe to stop. Also checks that the node and the leader give the
// same reason.
StopSafetyReason reason_for(std::uint64_t node, const std::vector<bool>& taking_part) {
  const StopSafetyReason reason = can_stop_safely(reported_to(1, taking_part), NodeId{node}).reason;
  EXPECT_EQ(can_stop_safely(reported_to(node, taking_part), NodeId{node}).reason, reason);
  return reason;
}

TEST(SafeStopTest, TheOtherVotersMustFormAQuorum) {
  EXPECT_EQ(reason_for(2, {true, true, true}), StopSafetyReason::quorum_remains);
  EXPECT_EQ(reason_for(1, {true, true, false}), StopSafetyReason::quorum_at_risk);
  EXPECT_EQ(reason_for(2, {true, true, false}), StopSafetyReason::quorum_at_risk);
  EXPECT_EQ(reason_for(3, {true, true, false}), StopSafetyReason::quorum_remains);
  EXPECT_EQ(reason_for(2, {true, true, true, false}), StopSafetyReason::quorum_at_risk);
  EXPECT_EQ(reason_for(2, {true, true, true, true, false}), StopSafetyReason::quorum_remains);
  EXPECT_EQ(reason_for(4, {true, true, true}), StopSafetyReason::not_a_voter);
}

TEST(SafeStopTest, NoneOfOneOrTwoVotersCanStopSafely) {
  EXPECT_EQ(reason_for(1, {true}), StopSafetyReason::too_few_voters);
  EXPECT_EQ(reason_for(2, {true, true}), StopSafetyReason::too_few_voters);
}

TEST(SafeStopTest, WaitingHelpsWhileTheThirdNodeIsBeingReplaced) {
  for (const std::uint64_t self : {1U, 2U}) {
    ClusterView view = reported_to(self, {true, true});
    view.members.emplace_back().voter = false;
    EXPECT_EQ(can_stop_safely(view, NodeId{2}).reason, StopSafetyReason::quorum_at_risk);
  }
}

TEST(SafeStopTest, WithoutAReportTheAnswerIsNo) {
  ClusterView view = reported_to(2, {true, true, true});
  EXPECT_FALSE(can_stop_safely(view, NodeId{3}).ok()) << "a follower knows only about itself";
  view.voters = view.voters_taking_part = 0;
  EXPECT_EQ(can_stop_safely(view, NodeId{2}).reason, StopSafetyReason::no_leader);
  EXPECT_FALSE(can_stop_safely(view, NodeId{2}).ok());
}

TEST(SafeStopWithCertificates, AnExpiredOneForbidsAStop) {
  ClusterView view;
  view.takes_part = true;
  view.peer_certificate_expires = 100;
  const StopSafety yes{StopSafetyReason::quorum_remains, ""};
  EXPECT_TRUE(unless_certificate_expired(yes, view, WallTime{Millis{99'000}}).ok());
  EXPECT_FALSE(unless_certificate_expired(yes, view, WallTime{Millis{100'000}}).ok());
}

}  // namespace
}  // namespace mainstay::cluster
