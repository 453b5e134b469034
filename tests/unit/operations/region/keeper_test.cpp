#include "runtime/operations/region/keeper.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

using KeeperTest = LinkedRegions;

TEST_F(KeeperTest, WithoutAnArbiterNobodyTakesOver) {
  at_north.is_down = true;
  run(120);
  EXPECT_FALSE(at_south.status().is_primary());
}

TEST_F(KeeperTest, ARestartedRegionWaitsForItsPeerOrAnOperator) {
  at_north.is_down = at_south.is_down = true;
  run(20);
  at_north.is_down = false;
  run(20);
  EXPECT_FALSE(at_north.acts());
  carry_out(north, plan_resume(north.state, north.now));
  run(60);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(KeeperTest, TheArbiterOrThePeerKeepsTheLease) {
  use_arbiter();
  EXPECT_EQ(at_north.arbiter_cause(), std::nullopt);
  set_link(false);
  run(90);
  EXPECT_TRUE(at_north.acts());
  set_link(true);
  at_north.reaches_arbiter = false;
  run(90);
  EXPECT_TRUE(at_north.acts());
  EXPECT_EQ(at_north.arbiter_cause(), Cause::arbiter_unreachable);
}

TEST_F(KeeperTest, TheArbiterRenewsTheLeaseOfARestartedRegion) {
  use_arbiter();
  at_north.is_down = at_south.is_down = true;
  run(60);
  at_north.is_down = false;
  at_north.restart(true);
  run(5);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(KeeperTest, AnOperatorsResumeLastsWhileTheArbiterIsUnreachable) {
  use_arbiter();
  at_south.is_down = true;
  at_north.reaches_arbiter = false;
  run(20);
  ASSERT_FALSE(at_north.acts());
  carry_out(north, plan_resume(north.state, north.now));
  run(60);
  EXPECT_TRUE(at_north.acts());
  at_north.reaches_arbiter = true;
  run(10);
  EXPECT_EQ(at_north.arbiter_cause(), std::nullopt);
}

TEST_F(KeeperTest, ARegionLeavesTheArbiterOnlyWhenItsPeerKnows) {
  use_arbiter();
  set_link(false);
  at_north.restart(false);
  run(60);  // run() also checks that the regions are never both primary.
  EXPECT_TRUE(at_south.acts());
}

TEST_F(KeeperTest, ARegionThatHasLeftTheArbiterIsNotTakenOver) {
  use_arbiter();
  at_north.restart(false);
  run(15);
  set_link(false);
  run(90);
  EXPECT_TRUE(at_north.acts());
  EXPECT_EQ(at_south.arbiter_cause(), Cause::peer_not_enrolled);
}

TEST_F(KeeperTest, AnArbiterThatThePeerDoesNotUseRenewsNoExpiredLease) {
  at_north.restart(true);
  run(10);
  at_north.is_down = true;
  run(35);
  carry_out(south, plan_take_over(south.state, south.now, true));
  set_link(false);
  at_north.is_down = false;
  run(30);
  EXPECT_FALSE(at_north.acts());
}

struct PairTimesTest : LinkedRegions {
  void pair_anew() {
    finalize();
    north.must(record::remove_region());
    carry_out(north, plan_add(north.state, north.now, {"north", "south", {}, true}));
    join(south, north, "south");
    exchange();
  }
  Plan plan(const TestRegion& region, std::uint64_t lease) const {
    return plan_times(region.state, region.now, {lease * second, 2 * lease * second});
  }
  // Returns north's lease and silence times, followed by south's, in seconds. The silence time is
  // how long a region must get no contact from its peer before it may take over.
  std::vector<std::uint64_t> times() const {
    const auto n = north.pairing().times, s = south.pairing().times;
    return {n.lease_ms / second, n.silence_ms / second, s.lease_ms / second, s.silence_ms / second};
  }
};

TEST_F(PairTimesTest, ANewPairHasShortTimesWhileItHasAnArbiter) {
  pair_anew();
  run(10);
  EXPECT_THAT(times(), testing::ElementsAre(15, 30, 15, 30));
  use_arbiter();
  EXPECT_THAT(times(), testing::ElementsAre(7, 14, 7, 14));
  at_north.is_down = true;
  run(16);
  EXPECT_TRUE(at_south.acts());
  at_north.is_down = false;
  run(10);
  at_north.restart(false);
  at_south.restart(false);
  run(15);
  EXPECT_THAT(times(), testing::ElementsAre(15, 30, 15, 30));
}

TEST_F(PairTimesTest, AnArbiterChangesNoTimesOfAnOldPairOrAnOperator) {
  finalize();
  use_arbiter();
  EXPECT_THAT(times(), testing::ElementsAre(15, 30, 15, 30));
  pair_anew();
  carry_out(north, plan(north, 10));
  use_arbiter();
  EXPECT_THAT(times(), testing::ElementsAre(10, 20, 10, 20));
}

TEST_F(PairTimesTest, TheUnsafeHalfOfAChangeWaitsForThePeer) {
  finalize();
  carry_out(north, plan(north, 7));
  pull(north, south);
  EXPECT_THAT(times(), testing::ElementsAre(7, 30, 15, 30));
  EXPECT_FALSE(north.pairing().has_lease(north.now + 7 * second));
  exchange();
  EXPECT_THAT(times(), testing::ElementsAre(7, 14, 7, 14));
  carry_out(north, plan(north, 20));
  pull(north, south);
  EXPECT_THAT(times(), testing::ElementsAre(7, 40, 7, 14));
  exchange();
  EXPECT_THAT(times(), testing::ElementsAre(20, 40, 20, 40));
}

TEST_F(PairTimesTest, AChangeThatLosesAgainstATakeOverIsUndone) {
  pair_anew();
  carry_out(north, plan(north, 7));
  lose_north();
  exchange();
  EXPECT_THAT(times(), testing::ElementsAre(15, 30, 15, 30));
}

TEST_F(PairTimesTest, OnlyThePrimaryChangesTheTimes) {
  EXPECT_EQ(plan(south, 7).refusal.value().reason, "not_holder");
}

}  // namespace
}  // namespace mainstay::region
