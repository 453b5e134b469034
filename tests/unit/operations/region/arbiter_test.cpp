#include "runtime/operations/region/arbiter.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

class ArbiterTest : public LinkedRegions {
 protected:
  ArbiterTest() { use_arbiter(); }

  // North hands over, and then starts from a copy of its data in which it is still the primary.
  void revert_north_after_a_hand_over() {
    const auto older = north.state;
    run(10);
    carry_out(north, plan_hand_over(north.state, north.now, false));
    run(20);
    north.state = older;
    at_north.restart(true);
  }
};

TEST_F(ArbiterTest, TheSurvivorTakesOverOnceAfterTheSilence) {
  at_north.is_down = true;
  run(27);
  EXPECT_FALSE(at_south.acts());
  run(9);
  EXPECT_TRUE(at_south.acts());
  const record::Revision taken_at = south.pairing().taken_at;
  run(90);
  EXPECT_EQ(south.pairing().taken_at, taken_at);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ArbiterTest, AReturningRegionStaysMarkedUntilItKnowsOfTheTakeOver) {
  at_north.is_down = true;
  run(40);
  set_link(false);
  at_north.is_down = false;
  run(60);
  EXPECT_EQ(at_north.arbiter_cause(), Cause::marked_lost);
  EXPECT_EQ(plan_resume(north.state, north.now).refusal.value().reason, "marked_lost");
  set_link(true);
  run(15);
  EXPECT_EQ(at_north.arbiter_cause(), std::nullopt);
  EXPECT_THAT(problems_of(at_south.status()), testing::ElementsAre("region-homes-away"));
  carry_out(south, plan_hand_over(south.state, south.now, true));
  run(5);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(ArbiterTest, AnIsolatedPrimaryStopsBeforeItsPeerTakesOver) {
  set_link(false);
  at_north.reaches_arbiter = false;
  run(16);
  EXPECT_FALSE(at_north.acts() || at_south.acts());
  run(20);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ArbiterTest, APrimaryThatCannotConnectIsTakenOverAlthoughItsPagesArrive) {
  at_north.reaches_peer = at_north.reaches_arbiter = false;
  run(30);
  EXPECT_FALSE(at_north.acts() || at_south.acts());
  north.must(writing("orders", "n", "1"));
  run(40);
  EXPECT_TRUE(at_south.acts());
  EXPECT_TRUE(has_record(south, "orders", "n")) << "pages are merged again after the take-over";
  at_north.reaches_peer = at_north.reaches_arbiter = true;
  run(15);
  EXPECT_FALSE(at_north.status().is_primary());
}

TEST_F(ArbiterTest, APrimaryThatConnectsAgainInTimeKeepsItsHomes) {
  at_north.reaches_peer = at_north.reaches_arbiter = false;
  run(30);
  at_north.reaches_peer = true;
  run(60);
  EXPECT_EQ(south.pairing().taken_at, 0U);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(ArbiterTest, AResumedPrimaryThatCannotConnectIsNotTakenOver) {
  at_north.reaches_peer = at_north.reaches_arbiter = false;
  run(30);
  carry_out(north, plan_resume(north.state, north.now));
  run(60);
  EXPECT_EQ(south.pairing().taken_at, 0U);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(ArbiterTest, PagesAreMergedWhileThePrimaryReachesTheArbiter) {
  at_north.reaches_peer = false;
  run(90);
  EXPECT_EQ(at_south.status().link, LinkState::up);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(ArbiterTest, AClockThatStepsForwardDoesNotShortenTheSilence) {
  at_north.reaches_arbiter = false;
  run(40);
  set_link(false);
  south.now += 60'000;
  run(20);
  EXPECT_EQ(south.pairing().taken_at, 0U);
  run(20);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ArbiterTest, AResumedRegionHasTimeToReachAnArbiterThatReturns) {
  set_link(false);
  at_north.reaches_arbiter = at_south.reaches_arbiter = false;
  run(60);
  carry_out(north, plan_resume(north.state, north.now));
  at_south.reaches_arbiter = true;
  run(10);
  at_north.reaches_arbiter = true;
  run(60);
  EXPECT_EQ(south.pairing().taken_at, 0U);
  EXPECT_TRUE(at_north.acts());
}

TEST_F(ArbiterTest, ARegionWithoutAQuorumIsLostAlthoughItsNodesRespond) {
  at_north.can_commit = false;
  run(40);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ArbiterTest, TheLossOfARegionWithoutHomesChangesNothing) {
  at_south.is_down = true;
  run(90);
  EXPECT_TRUE(at_north.acts());
  EXPECT_EQ(north.pairing().taken_at, 0U);
}

TEST_F(ArbiterTest, AnOperatorCanTakeOverFromTheRegionThatTookOver) {
  at_north.is_down = true;
  run(40);
  at_south.is_down = true;
  at_north.is_down = false;
  run(40);
  ASSERT_FALSE(at_north.acts());
  carry_out(north, plan_take_over(north.state, north.now, true));
  run(30);
  EXPECT_EQ(at_north.arbiter_cause(), std::nullopt);
  set_link(false);
  at_south.is_down = false;
  run(60);
  EXPECT_TRUE(at_north.acts());
  EXPECT_EQ(at_south.arbiter_cause(), Cause::marked_lost);
}

TEST_F(ArbiterTest, AnArbiterThatHasLostItsRecordRenewsNoLostRegion) {
  at_north.is_down = true;
  run(40);
  arbiter = {};
  at_south.reaches_arbiter = false;
  set_link(false);
  at_north.is_down = false;
  run(60);
  EXPECT_FALSE(at_north.acts());
}

TEST_F(ArbiterTest, ARegionThatWentBackToOlderDataGetsNoLease) {
  revert_north_after_a_hand_over();
  run(60);
  EXPECT_FALSE(at_north.acts());
  EXPECT_TRUE(at_south.acts());
  EXPECT_EQ(at_north.arbiter_cause(), Cause::history_changed);
  EXPECT_EQ(plan_resume(north.state, north.now).refusal.value().reason, "history_changed");
}

TEST_F(ArbiterTest, AnOperatorCanTakeOverInARegionThatWentBack) {
  revert_north_after_a_hand_over();
  at_south.is_down = true;
  run(40);
  carry_out(north, plan_take_over(north.state, north.now, true));
  run(40);
  at_south.is_down = false;
  run(40);
  EXPECT_TRUE(at_north.acts());
  EXPECT_EQ(at_south.arbiter_cause(), Cause::marked_lost);
}

TEST_F(ArbiterTest, BothRegionsAdoptANewRecordWithoutLosingTheLease) {
  arbiter = {};
  for (int seconds = 0; seconds < 20; ++seconds) {
    run(1);
    ASSERT_TRUE(at_north.acts());
  }
  EXPECT_EQ(at_south.arbiter_cause(), std::nullopt);
}

TEST_F(ArbiterTest, AForeignRecordIsReportedAndLeftAlone) {
  arbiter.value = R"({"lost":"yes"})";
  run(5);
  EXPECT_EQ(at_north.arbiter_cause(), Cause::arbiter_rejected);
  EXPECT_EQ(arbiter.value, R"({"lost":"yes"})");
}

TEST_F(ArbiterTest, AnAutomaticTakeOverIsAProblemUntilThePeerReturns) {
  at_north.is_down = true;
  run(40);
  EXPECT_THAT(problems_of(at_south.status()),
              testing::ElementsAre("region-link-down", "region-taken-over"));
}

TEST_F(ArbiterTest, AManualTakeOverIsCriticalUntilItsMarkStopsThePeer) {
  const auto is_unmarked = testing::Contains("region-arbiter-unmarked");
  set_link(false);
  at_south.reaches_arbiter = false;
  at_north.is_down = true;
  run(35);
  carry_out(south, plan_take_over(south.state, south.now, true));
  EXPECT_THAT(problems_of(at_south.status()), is_unmarked);
  checks_one_primary = at_north.is_down = false;
  at_south.restart(true);
  run(60);
  EXPECT_THAT(problems_of(at_south.status()), is_unmarked);
  at_south.reaches_arbiter = true;
  run(20);
  EXPECT_THAT(problems_of(at_south.status()),
              testing::ElementsAre("region-link-down", "region-lag"));
  EXPECT_TRUE(at_south.acts() && !at_north.acts());
}

}  // namespace
}  // namespace mainstay::region
