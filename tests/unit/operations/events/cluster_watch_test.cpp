#include "runtime/operations/events/cluster_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/events/event_lines.hpp"

namespace mainstay::events {
namespace {

class ClusterWatchTest : public testing::Test {
 protected:
  ClusterWatchTest() {
    view_.formed = true;
    view_.self = view_.leader = NodeId{1};
    view_.term = view_.applied = 3;
    view_.release = "0.6.0";
    for (std::uint64_t id = 1; id <= 3; ++id) view_.members.emplace_back().id = NodeId{id};
  }

  Lines after(Millis time = Millis{250}) {
    now_ += time;
    return lines_of(watch_.observe(view_, draining_, now_));
  }

  cluster::ClusterView view_;
  std::map<NodeId, bool> draining_;
  WallTime now_{Millis{1'700'000'000'000}};
  ClusterWatch watch_;
};

TEST_F(ClusterWatchTest, AStartDoesNotReportTheExistingStateAsChanges) {
  EXPECT_EQ(after(), (Lines{"node_started node=1 release=0.6.0", "leader_found node=1 term=3"}));
  EXPECT_EQ(after(), Lines{});
}

TEST_F(ClusterWatchTest, AShortElectionIsOnlyAChangeOfTheLeader) {
  after();
  view_.leader = {};
  EXPECT_EQ(after(), Lines{});
  view_.leader = NodeId{2};
  view_.term = 4;
  EXPECT_EQ(after(), Lines{"leader_changed node=2 previous=1 term=4"});
}

TEST_F(ClusterWatchTest, ALostLeaderIsReportedOnceAndSoIsItsReturn) {
  after();
  view_.leader = {};
  after();
  EXPECT_EQ(after(ClusterWatch::leaderless_after), Lines{"leader_lost node=1 previous=1"});
  EXPECT_EQ(after(ClusterWatch::leaderless_after), Lines{});
  view_.leader = NodeId{1};
  EXPECT_EQ(after(), Lines{"leader_found node=1 term=3"});
}

TEST_F(ClusterWatchTest, OnlyAMemberThatStaysAwayAfterTheStartIsUnreachable) {
  view_.members[1].connected = view_.members[2].connected = false;
  EXPECT_EQ(after().size(), 2U);
  view_.members[1].connected = true;
  EXPECT_EQ(after(), Lines{});
  EXPECT_EQ(after(ClusterWatch::first_contact_within), Lines{"node_unreachable node=3"});
  view_.members[1].connected = false;
  view_.members[2].connected = true;
  EXPECT_EQ(after(), (Lines{"node_unreachable node=2", "node_reachable node=3"}));
}

TEST_F(ClusterWatchTest, MembersJoinArePromotedAndLeave) {
  after();
  view_.members.emplace_back().id = NodeId{4};
  view_.members.back().voter = false;
  EXPECT_EQ(after(), Lines{"member_added node=4"});
  view_.members.back().voter = true;
  EXPECT_EQ(after(), Lines{"member_promoted node=4"});
  view_.members.erase(view_.members.begin() + 1);
  EXPECT_EQ(after(), Lines{"member_removed node=2"});
}

TEST_F(ClusterWatchTest, ASilentNodeHasNeitherEndedItsDrainNorChangedItsRelease) {
  view_.members[1].release = "0.5.1";
  after();
  draining_[NodeId{2}] = view_.draining = true;
  EXPECT_EQ(after(), (Lines{"drain_started node=1", "drain_started node=2"}));
  draining_.clear();
  view_.members[1].release = "";
  EXPECT_EQ(after(), Lines{});
  draining_[NodeId{2}] = false;
  view_.members[1].release = "0.6.0";
  EXPECT_EQ(after(), (Lines{"drain_ended node=2", "release_changed node=2 from=0.5.1 to=0.6.0"}));
}

TEST_F(ClusterWatchTest, VersionsThatANodePassesWhileCatchingUpAreNoEvents) {
  view_.behind_leader = 100;
  after();
  view_.behind_leader = 0;
  view_.cluster_version = 2;
  EXPECT_EQ(after(), Lines{});
  view_.cluster_version = 3;
  EXPECT_EQ(after(), Lines{"cluster_version_changed from=2 to=3"});
}

}  // namespace
}  // namespace mainstay::events
