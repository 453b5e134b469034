#include "runtime/cluster/placement/access.hpp"

#include <gtest/gtest.h>

#include "runtime/base/random.hpp"

namespace mainstay::placement {
namespace {

using namespace std::chrono_literals;

// Three nodes with the adapter "shop", which runs on node 1. All nodes pass their tests.
class PlacementAccessTest : public testing::Test {
 protected:
  PlacementAccessTest() {
    for (std::uint64_t id = 1; id <= 3; ++id) {
      input.nodes.push_back({id, "b", false, {{"shop", "file", "h", false, "", ""}}, {}});
      input.alive.insert(id);
      report(id, true);
    }
    EXPECT_EQ(holder_after(1h), 1U);
  }

  Candidate& offer(std::uint64_t node) { return input.nodes.at(node - 1).candidates.at(0); }
  void report(std::uint64_t node, bool passed) {
    Access& access = offer(node).content.access;
    const auto state = passed ? Access::State::passed : Access::State::failed;
    if (state != access.state) access = {state, now, passed ? "" : "no share"};
  }
  // Lets time pass, runs the planner, and returns the adapter's node.
  std::uint64_t holder_after(Millis time) {
    now += time;
    PlanInput steered = input;
    avoid_failing_nodes(steered, now);
    for (const Placement& row : plan(steered)) input.placed[row.name] = row;
    return input.placed.at("shop").node;
  }

  PlanInput input;
  WallTime now{1'700'000'000s};
};

TEST_F(PlacementAccessTest, WorkLeavesAFailingNodeOnlyForOneThatPasses) {
  offer(2).content.access = {};
  report(1, false);
  EXPECT_EQ(holder_after(29s), 1U);
  EXPECT_EQ(holder_after(1s), 3U);
  report(1, true);
  EXPECT_EQ(holder_after(1h), 3U);
}

TEST_F(PlacementAccessTest, AMissingOrStaleResultIsNoPass) {
  offer(2).content.access = {};
  input.alive.erase(3);
  report(1, false);
  EXPECT_EQ(holder_after(1h), 1U);
}

TEST_F(PlacementAccessTest, AFailoverAndAnOperatorsChoiceAvoidAFailingNode) {
  report(2, false);
  input.placed.at("shop").prefer = 2;
  EXPECT_EQ(holder_after(0s), 1U);
  input.alive.erase(1);
  EXPECT_EQ(holder_after(0s), 3U);
  input.alive.erase(3);
  EXPECT_EQ(holder_after(0s), 2U) << "it is the last node";
}

TEST_F(PlacementAccessTest, AnOperatorCanChooseANodeThatMakesNoTests) {
  offer(2).content.access = {};
  input.placed.at("shop").prefer = 2;
  EXPECT_EQ(holder_after(0s), 2U);
  EXPECT_EQ(holder_after(1h), 2U);
}

TEST_F(PlacementAccessTest, ANodeThatDeclinesIsBetterThanOneThatFails) {
  offer(3).declines = "it lacks log entries";
  for (const std::uint64_t node : {1U, 2U}) report(node, false);
  EXPECT_EQ(holder_after(30s), 3U);
}

TEST_F(PlacementAccessTest, OutagesOfTheExternalSystemMoveNothing) {
  SeededRandom random{107};
  for (int change = 0; change < 40; ++change) {
    const std::uint64_t noticed[] = {random.next() % 30, random.next() % 30, random.next() % 30};
    for (std::uint64_t second = 0; second < 70; ++second) {
      for (std::uint64_t node = 1; node <= 3; ++node)
        if (second == noticed[node - 1]) report(node, change % 2 == 1);
      ASSERT_EQ(holder_after(1s), 1U);
    }
  }
}

TEST_F(PlacementAccessTest, TheRowKeepsEachResult) {
  report(1, false);
  offer(2).content.access = {};
  for (const Node& node : input.nodes)
    EXPECT_EQ(node_of(adapters, to_value(adapters, node)).value(), node);
}

}  // namespace
}  // namespace mainstay::placement
