#include "runtime/cluster/placement/plan.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay::placement {
namespace {

Node node(std::uint64_t id, std::vector<std::string> names, const std::string& boot = "b") {
  Node row;
  row.node = id;
  row.boot = boot;
  for (std::string& name : names)
    row.candidates.push_back({std::move(name), "file", "h", false, "", ""});
  return row;
}

// Runs the planner and stores the resulting placements in its input.
void carry_out(PlanInput& input) {
  for (Placement& row : plan(input)) input.placed[row.name] = row;
}

TEST(PlanTest, SpreadsThingsAndLeavesThemWhereTheyAre) {
  PlanInput input;
  input.nodes = {node(1, {"a", "b", "c"}), node(2, {"a", "b", "c"}), node(3, {"a", "b", "c"})};
  input.alive = {1, 2, 3};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 1u);
  EXPECT_EQ(input.placed["b"].node, 2u);
  EXPECT_EQ(input.placed["c"].node, 3u);
  EXPECT_EQ(input.placed["a"].epoch, 1u);
  EXPECT_TRUE(plan(input).empty());
}

TEST(PlanTest, WhatADeadNodeRanGoesElsewhereUnderANewEpoch) {
  PlanInput input;
  input.nodes = {node(1, {"a"}), node(2, {"a"})};
  input.alive = {1, 2};
  carry_out(input);
  input.alive = {2};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 2u);
  EXPECT_EQ(input.placed["a"].epoch, 2u);
  input.alive = {1, 2};
  EXPECT_TRUE(plan(input).empty()) << "it does not go back by itself";
}

// Returns three nodes in the zones "third", "east" and "west". The service "near" prefers "west".
PlanInput three_zones() {
  PlanInput input;
  const std::pair<const char*, std::uint64_t> labels[] = {
      {"third", 0}, {"east", 100}, {"west", 90}};
  for (const auto& [zone, priority] : labels) {
    Node& row = input.nodes.emplace_back(node(input.nodes.size() + 1, {"any", "near"}));
    row.zone = zone;
    row.priority = priority;
    row.candidates.back().zone = "west";
  }
  input.alive = {1, 2, 3};
  return input;
}

TEST(PlanTest, PrefersTheZoneOfTheDefinitionAndThenThePriority) {
  PlanInput input = three_zones();
  carry_out(input);
  EXPECT_EQ(input.placed["any"].node, 2u);
  EXPECT_EQ(input.placed["near"].node, 3u);
  input.alive = {1, 2};
  carry_out(input);
  EXPECT_EQ(input.placed["near"].node, 2u) << "priority counts before load";
  input.alive = {1};
  carry_out(input);
  EXPECT_EQ(input.placed["near"].node, 1u) << "a preference is no constraint";
}

TEST(PlanTest, WorkReturnsOnlyToASteadyNodeAndNotAgainstTheOperator) {
  PlanInput input = three_zones();
  input.alive = {1};
  carry_out(input);
  input.alive = {1, 2, 3};
  EXPECT_TRUE(plan(input).empty());
  input.steady = {1, 3};
  carry_out(input);
  EXPECT_EQ(input.placed["any"].node, 3u) << "node 2 is not steady yet";
  input.steady = {1, 2, 3};
  input.placed["near"].prefer = 1;
  carry_out(input);
  EXPECT_EQ(input.placed["any"].node, 2u);
  EXPECT_EQ(input.placed["near"].node, 1u);
  EXPECT_TRUE(plan(input).empty());
}

TEST(PlanTest, WithoutLabelsSteadyNodesAttractNothing) {
  PlanInput input;
  input.nodes = {node(1, {"a", "b"}), node(2, {"a", "b"})};
  input.alive = {1};
  carry_out(input);
  input.alive = input.steady = {1, 2};
  EXPECT_TRUE(plan(input).empty());
}

TEST(PlanTest, ARestartAnOutageOrADrainRestartsTheSteadyTime) {
  PlanInput input;
  input.nodes = {node(1, {}), node(2, {}), node(3, {}), node(4, {})};
  input.alive = {1, 2, 3, 4};
  Steadiness steadiness;
  const auto steady_at = [&](int seconds) {
    return steadiness.update(input, MonotonicTime{} + Millis{1000 * seconds}, Millis{30'000});
  };
  EXPECT_THAT(steady_at(1), testing::IsEmpty());
  input.nodes[1].boot = "second";
  input.nodes[2].draining = true;
  input.alive.erase(4);
  steady_at(10);
  input.nodes[2].draining = false;
  input.alive.insert(4);
  EXPECT_THAT(steady_at(31), testing::ElementsAre(1u));
  EXPECT_THAT(steady_at(61), testing::SizeIs(4));
}

TEST(PlanTest, LabelsAreStoredOnlyWhenTheyAreSet) {
  for (const Node& row : three_zones().nodes)
    EXPECT_EQ(node_of(services, to_value(services, row)).value(), row);
  EXPECT_EQ(
      json::to_text(to_value(services, node(1, {"a"}))),
      R"({"node":1,"boot":"b","draining":false,"services":{"a":{"kind":"file","hash":"h"}}})");
}

TEST(PlanTest, ARestartedProcessGetsAnotherEpoch) {
  PlanInput input;
  input.nodes = {node(1, {"a"}, "first")};
  input.alive = {1};
  carry_out(input);
  input.nodes = {node(1, {"a"}, "second")};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].epoch, 2u);
  EXPECT_EQ(input.placed["a"].boot, "second");
}

TEST(PlanTest, ADrainingNodeGivesAwayWhatItRuns) {
  PlanInput input;
  input.nodes = {node(1, {"a"}), node(2, {"a"})};
  input.alive = {1, 2};
  carry_out(input);
  input.nodes[0].draining = true;
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 2u);
}

TEST(PlanTest, OnlyNodesThatHaveTheDefinitionAreAsked) {
  PlanInput input;
  input.nodes = {node(1, {}), node(2, {"a"})};
  input.alive = {1, 2};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 2u);
  input.alive = {1};
  EXPECT_TRUE(plan(input).empty()) << "nobody can run it: it stays where it was";
}

TEST(PlanTest, ThePreferredNodeGetsItWhileItCan) {
  PlanInput input;
  input.nodes = {node(1, {"a"}), node(2, {"a"})};
  input.alive = {1, 2};
  carry_out(input);
  input.placed["a"].prefer = 2;
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 2u);
  EXPECT_EQ(input.placed["a"].prefer, 2u);
  input.alive = {1};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 1u);
}

TEST(PlanTest, WhatRunsEverywhereHasNoPlace) {
  PlanInput input;
  input.nodes = {node(1, {"a", "b"}), node(2, {"a"})};
  input.nodes[1].candidates[0].everywhere = true;
  // This placement is left over from before "a" ran on every node.
  input.placed["a"] = {"a", 1, "b", 3, true, 0, ""};
  input.alive = {1, 2};
  const auto planned = plan(input);
  ASSERT_EQ(planned.size(), 1u);
  EXPECT_EQ(planned[0].name, "b");
}

TEST(PlanTest, ANodeThatDeclinesGetsAThingOnlyIfAllDecline) {
  PlanInput input;
  input.nodes = {node(1, {"a"}), node(2, {"a"})};
  input.alive = input.steady = {1, 2};
  input.placed["a"].prefer = 1;
  carry_out(input);
  input.nodes[0].candidates[0].declines = "it failed";
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 2u);
  input.placed["a"].prefer = 0;
  input.nodes[1].candidates[0].declines = "it failed";
  EXPECT_TRUE(plan(input).empty());
  input.alive = {1};
  carry_out(input);
  EXPECT_EQ(input.placed["a"].node, 1u);
}

TEST(PlanTest, ShardsSpreadOverSteadyNodesAndJoinAPause) {
  PlanInput input;
  for (const std::uint64_t id : {1, 2, 3})
    input.nodes.push_back(node(id, {"a", "a.1", "a.2", "a.3", "a.4", "a.5"}));
  input.placed["a"].paused = true;
  input.alive = {1};
  carry_out(input);
  EXPECT_TRUE(input.placed["a.5"].paused);
  input.alive = {1, 2, 3};
  EXPECT_TRUE(plan(input).empty());
  input.steady = input.alive;
  EXPECT_EQ(plan(input).size(), 4u);
  carry_out(input);
  std::vector<int> counts(3);
  for (const auto& [name, row] : input.placed) ++counts.at(row.node - 1);
  EXPECT_THAT(counts, ::testing::Each(2));
  EXPECT_TRUE(plan(input).empty());
}

}  // namespace
}  // namespace mainstay::placement
