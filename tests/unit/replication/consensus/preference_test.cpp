// Leadership moves to a voter that reaches more voters or has a higher priority.
#include <gtest/gtest.h>

#include "tests/unit/replication/consensus/cluster_fixture.hpp"

namespace mainstay::consensus::testing {
namespace {

class PreferenceTest : public ::testing::Test {
 protected:
  static constexpr std::uint32_t reach_delay = 50, failback = 200;

  // Node 1 leads afterwards.
  void start(const std::vector<std::uint8_t>& priorities, bool has_zones = true) {
    for (std::uint64_t id = 1; id <= 3; ++id) {
      CoreOptions& options = cluster[id].options;
      options.has_zone = has_zones;
      options.priority = priorities[id - 1];
      options.reach_delay_ticks = reach_delay;
      options.failback_ticks = failback;
      cluster.restart(id);
      cluster[id].core->set_reach(3);
    }
    cluster.elect(1);
  }
  void cut_first_link() {
    cluster.cut(1, 2);
    cluster.cut(2, 1);
    cluster[1].core->set_reach(2);
    cluster[2].core->set_reach(2);
  }
  std::uint64_t leader_after(std::uint32_t ticks) {
    cluster.run(ticks);
    return cluster[3].core->leader().value;
  }

  Cluster cluster{3};
};

TEST_F(PreferenceTest, TheHighestPriorityLeadsAfterTheDelay) {
  start({0, 100, 90});
  EXPECT_EQ(leader_after(failback - 10), 1U);
  EXPECT_EQ(leader_after(30), 2U);
  EXPECT_EQ(leader_after(5 * failback), 2U);
  EXPECT_EQ(cluster[2].core->term(), 2U);
}

TEST_F(PreferenceTest, APriorityCountsWithoutZones) {
  start({0, 50, 50}, false);
  EXPECT_EQ(leader_after(failback + 20), 2U);
}

TEST_F(PreferenceTest, ReachCountsBeforePriorityUntilTheLinkIsBack) {
  start({100, 90, 0});
  cut_first_link();
  EXPECT_EQ(leader_after(reach_delay - 10), 1U);
  EXPECT_EQ(leader_after(30), 3U);
  EXPECT_EQ(leader_after(3 * failback), 3U);
  cluster.heal();
  for (const std::uint64_t id : {1U, 2U}) cluster[id].core->set_reach(3);
  EXPECT_EQ(leader_after(failback + 20), 1U);
}

TEST_F(PreferenceTest, WithoutLabelsLeadershipNeverMoves) {
  start({50, 50, 50}, false);
  cut_first_link();
  EXPECT_EQ(leader_after(3 * failback), 1U);
  EXPECT_EQ(cluster.count(MessageType::timeout_now), 0U);
}

TEST_F(PreferenceTest, ANodeThatCannotLeadWellIsNotPreferred) {
  start({50, 100, 50});
  Core& preferred = *cluster[2].core;
  for (const auto set : {&Core::set_draining, &Core::set_disk_low, &Core::set_quarantined}) {
    (preferred.*set)(true);
    EXPECT_EQ(leader_after(2 * failback), 1U);
    (preferred.*set)(false);
  }
  preferred.set_reach(0);  // A node of release 0.5 always reports a reach of 0.
  EXPECT_EQ(leader_after(2 * failback), 1U);
  EXPECT_EQ(cluster.count(MessageType::timeout_now), 0U);
}

TEST_F(PreferenceTest, AnOutageRestartsTheDelay) {
  start({50, 100, 50});
  cluster.run(failback - 80);
  cluster.isolate(2);
  cluster.run(70);
  cluster.heal();
  EXPECT_EQ(leader_after(failback - 10), 1U);
  EXPECT_EQ(leader_after(30), 2U);
}

TEST_F(PreferenceTest, ADrainingLeaderChoosesTheHigherPriority) {
  start({100, 0, 90});
  cluster.run(40);
  cluster[1].core->set_draining(true);
  EXPECT_EQ(leader_after(5), 3U);
}

TEST_F(PreferenceTest, PriorityZeroIsElectedWhenItHoldsTheOnlyCompleteLog) {
  start({100, 90, 0});
  cluster.cut(1, 2);
  cluster.put(1, "only nodes 1 and 3 have this");
  cluster.stop(1);
  EXPECT_EQ(cluster.await_leader(), 3U);
}

}  // namespace
}  // namespace mainstay::consensus::testing
