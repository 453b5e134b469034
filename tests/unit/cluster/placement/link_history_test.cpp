#include "runtime/cluster/placement/link_history.hpp"

#include <gtest/gtest.h>

namespace mainstay::placement {
namespace {

// Node 1 is the leader, and an operator has requested that the shard runs on node 2.
class LinkHistoryTest : public testing::Test {
 protected:
  LinkHistoryTest() {
    for (const std::uint64_t id : {1U, 2U, 3U}) {
      input.nodes.push_back({id, "boot", false, {{"cell", "actor", "", false, "", ""}}, {}});
      input.alive.insert(id);
    }
    shard = {"cell", 2, "boot", 1, false, 2, ""};
  }
  std::uint64_t node_after(int seconds) {
    PlanInput steered = input;
    links.steer(steered, now += std::chrono::seconds{seconds});
    for (const Placement& row : plan(steered)) shard = row;
    return shard.node;
  }
  std::uint64_t moves_in_an_hour(int open_seconds) {
    const std::uint64_t before = shard.epoch;
    for (int passed = 0; passed < 3'600; passed += open_seconds + 1) {
      links.on_opened({2, "boot"}, now);
      node_after(open_seconds);
      links.on_closed({2, "boot"}, now);
      node_after(1);
    }
    return shard.epoch - before;
  }

  PlanInput input;
  Placement& shard = input.placed["cell"];
  LinkHistory links{1, Millis{30'000}};
  MonotonicTime now;
};

TEST_F(LinkHistoryTest, ALinkThatHasNeverOpenedNeitherLosesNorGainsAShard) {
  shard.prefer = 3;
  EXPECT_EQ(node_after(0), 2U);
  links.on_opened({3, "boot"}, now);
  EXPECT_EQ(node_after(0), 3U);
}

TEST_F(LinkHistoryTest, AFlappingLinkMovesAShardOnceUntilItIsStable) {
  EXPECT_EQ(moves_in_an_hour(2), 1U);
  links.on_opened({2, "boot"}, now);
  EXPECT_EQ(node_after(29), 1U);
  EXPECT_EQ(node_after(1), 2U);
}

TEST_F(LinkHistoryTest, SlowFlappingStopsMovingAShardToo) {
  EXPECT_EQ(moves_in_an_hour(100), 5U);
  EXPECT_EQ(moves_in_an_hour(100), 0U);
}

TEST_F(LinkHistoryTest, ARestartedNodeIsTrustedAtOnce) {
  links.on_closed({2, "boot"}, now);
  links.on_opened({2, "next"}, now);
  EXPECT_EQ(node_after(0), 1U);
  input.nodes[1].boot = "next";
  EXPECT_EQ(node_after(0), 2U);
}

TEST_F(LinkHistoryTest, ADoubtfulLinkIsBetterThanAProgramThatCannotStart) {
  input.nodes[0].candidates[0].declines = "its program cannot start";
  links.on_closed({2, "boot"}, now);
  EXPECT_EQ(node_after(0), 2U);
  input.alive.erase(2);
  EXPECT_EQ(node_after(1), 3U);
}

}  // namespace
}  // namespace mainstay::placement
