#include "runtime/operations/region/actions.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

using testing::ElementsAre;
using ActionsTest = LinkedRegions;

std::string reason_of(const Plan& plan) {
  return plan.refusal ? plan.refusal->reason : "";
}

std::string refusal_text(const Plan& plan) {
  return plan.refusal ? plan.refusal->error.message : "";
}

TEST_F(ActionsTest, AddingWarnsOfAMissingService) {
  const record::MemoryState fresh;
  EXPECT_EQ(reason_of(plan_add(fresh, north.now, {"a", "a"})), "invalid");
  EXPECT_EQ(reason_of(plan_add(north.state, north.now, {"a", "b"})), "already_paired");
  const Plan plan = plan_add(fresh, north.now, {"a", "b"});
  EXPECT_EQ(reason_of(plan), "");
  EXPECT_THAT(codes_of(plan.warnings), ElementsAre("no_link_service"));
  EXPECT_EQ(reason_of(plan_hand_over(fresh, north.now, false)), "not_paired");
}

TEST_F(ActionsTest, OnlyTheHolderMovesAHome) {
  EXPECT_EQ(reason_of(plan_home(south.state, south.now, "stock", "south")), "not_holder");
  EXPECT_EQ(reason_of(plan_home(north.state, north.now, "stock", "west")), "unknown_region");
  EXPECT_EQ(reason_of(plan_home(north.state, north.now, "none", "south")), "unknown_collection");
  EXPECT_EQ(reason_of(plan_hand_over(north.state, north.now, true)), "nothing_to_move");
  EXPECT_THAT(codes_of(plan_hand_over(north.state, north.now, false).effects),
              ElementsAre("give_homes", "adapters_move"));
  wait(20 * second);
  EXPECT_EQ(reason_of(plan_hand_over(north.state, north.now, false)), "lease_expired");
}

TEST_F(ActionsTest, ATakeOverNeedsSilenceAndConfirmation) {
  EXPECT_EQ(reason_of(plan_take_over(south.state, south.now, true)), "peer_not_silent");
  wait(30 * second);
  EXPECT_EQ(reason_of(plan_take_over(south.state, south.now, false)), "not_confirmed");
  const Plan plan = plan_take_over(south.state, south.now, true);
  EXPECT_THAT(codes_of(plan.effects),
              ElementsAre("take_homes", "adapters_move", "adapters_verify"));
  carry_out(south, plan);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ActionsTest, AHandOverIsAdvisedOnlyWhileTheLinkWorks) {
  const auto advises_hand_over = testing::HasSubstr("region hand-over");
  run(5);
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)), advises_hand_over);
  at_south.reaches_peer = false;
  run(20);
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)),
              testing::AllOf(testing::HasSubstr("restore the link"), Not(advises_hand_over)));
}

TEST_F(ActionsTest, AHandOverIsRefusedIfThePeerReceivesNothing) {
  run(5);
  EXPECT_THAT(codes_of(plan_hand_over(north.state, north.now, false).warnings), ElementsAre());
  at_south.reaches_peer = false;
  run(20);
  ASSERT_EQ(at_north.status().link, LinkState::up);
  EXPECT_EQ(reason_of(plan_hand_over(north.state, north.now, false)), "link_down");
}

TEST_F(ActionsTest, BothRegionsAdviseToWaitForTheArbiterIfThePrimaryCannotConnect) {
  use_arbiter();
  at_north.reaches_peer = at_north.reaches_arbiter = false;
  run(30);
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)),
              testing::HasSubstr("will take over automatically"));
  EXPECT_THAT(refusal_text(plan_hand_over(north.state, north.now, false)),
              testing::HasSubstr("it takes over automatically"));
  run(30);
  EXPECT_TRUE(at_south.acts());
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)),
              testing::HasSubstr("already holds all homes. Send writes to this region"));
}

TEST_F(ActionsTest, StoppingAPrimaryThatReachesOnlyTheArbiterIsAdvisedAndWorks) {
  use_arbiter();
  at_north.reaches_peer = false;
  run(40);
  EXPECT_EQ(reason_of(plan_hand_over(north.state, north.now, false)), "link_down");
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)),
              testing::HasSubstr("stop all nodes of region north, and this region takes over"));
  at_north.is_down = true;
  run(40);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ActionsTest, WithoutAnArbiterAOneWayCutNeedsAStopAndATakeOver) {
  run(5);
  at_north.reaches_peer = false;
  run(40);
  EXPECT_THAT(refusal_text(plan_take_over(south.state, south.now, true)),
              testing::HasSubstr("stop all nodes of region north, and run this command again"));
  at_north.is_down = true;
  run(30);
  EXPECT_EQ(reason_of(plan_take_over(south.state, south.now, true)), "");
}

TEST_F(ActionsTest, ATakeOverWarnsIfThePeerStillResponds) {
  carry_out(north, plan_pause(north.state, north.now, Millis{600'000}));
  run(35);
  EXPECT_THAT(codes_of(plan_take_over(south.state, south.now, true).warnings),
              testing::Contains("peer_responds"));
}

TEST_F(ActionsTest, OverridingAnArbiterIsWarnedOf) {
  const auto warning = testing::Contains("arbiter_overridden");
  EXPECT_THAT(codes_of(plan_resume(north.state, north.now).warnings), testing::Not(warning));
  use_arbiter();
  wait(30 * second);
  EXPECT_THAT(codes_of(plan_resume(north.state, north.now).warnings), warning);
  EXPECT_THAT(codes_of(plan_take_over(south.state, south.now, true).warnings), warning);
}

TEST_F(ActionsTest, AValidLeaseIsNotResumed) {
  EXPECT_EQ(reason_of(plan_resume(north.state, north.now)), "lease_valid");
}

}  // namespace
}  // namespace mainstay::region
