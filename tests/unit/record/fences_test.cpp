#include "runtime/record/fences.hpp"

#include "runtime/record/rows.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class FencesTest : public TwoRegions {
 protected:
  FencesTest() {
    north.must(declaration("", "hub-mail-order"));
    finalize();
  }

  static Command write_to(const std::string& collection, const std::string& operation = "k") {
    return named(operation, writing(collection, "A", "1"));
  }
  static Command call_of(const std::string& method) {
    return writing("hub-mail-order", "c/1/k/" + method, R"({"method":")" + method + R"("})");
  }
};

TEST_F(FencesTest, AFenceReachesTheOtherRegionAndExpiresThere) {
  ASSERT_EQ(south.refusal(write_to("counters")), Errc::wrong_region);
  ASSERT_EQ(north.refusal(removal("gone", "B")), Errc::not_found);
  north.run(fence_command("k"));
  EXPECT_EQ(north.refusal(fence_command("gone")), Errc::not_found);
  exchange();
  lose_north();
  for (const Command& late : {write_to("counters"), removal("gone", "B"), call_of("place")})
    EXPECT_EQ(south.refusal(late), Errc::operation_fenced);
  exchange();
  EXPECT_THAT(south.conflicts(), testing::IsEmpty());
  wait(300 * hour);
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_FALSE(region->state.find_operation("k"));
    EXPECT_EQ(region->state.counters().tombstones, 0U);
  }
}

TEST_F(FencesTest, ALimitedFenceStopsOnlyWritesWithinItsScope) {
  north.run(fence_command("k", {"ord*"}));
  north.run(fence_command("k", {"counters"}));
  exchange();
  for (TestRegion* region : {&north, &south})
    for (const Command& own :
         {write_to("orders"), write_to("counters"), declaration("k", "ordinals")})
      EXPECT_EQ(region->refusal(own), Errc::operation_fenced);
  Command wider = writing("orders", "B", "1");
  append(wider, writing("drafts", "B", "1"));
  south.must(named("k", wider));
  exchange();
  EXPECT_THAT(north.conflicts(), testing::IsEmpty());
  EXPECT_TRUE(north.must(named("k", wider)).replayed);
  EXPECT_EQ(north.refusal(write_to("orders")), Errc::operation_reused);
  EXPECT_EQ(north.refusal(call_of("place")), Errc::operation_fenced);
}

TEST_F(FencesTest, ALimitedFenceNeverNarrowsAFullOne) {
  for (const FenceScope& scope : {FenceScope{"orders"}, FenceScope{}, FenceScope{"orders"}})
    north.run(fence_command("k", scope));
  exchange();
  for (TestRegion* region : {&north, &south})
    EXPECT_EQ(region->refusal(write_to("drafts")), Errc::operation_fenced);
}

TEST_F(FencesTest, AFenceOfMethodsLeavesOtherMethodsAndAcceptedMessages) {
  north.must(call_of("pay"));
  north.run(fence_command("k", {"order/place", "order/pay"}));
  EXPECT_EQ(north.refusal(call_of("place")), Errc::operation_fenced);
  north.must(call_of("pay"));
  north.must(call_of("ship"));
}

TEST_F(FencesTest, AFencedCallOfALostRegionNeedsADecision) {
  north.must(call_of("place"));
  lose_north();
  south.run(fence_command("k"));
  exchange();
  EXPECT_THAT(north.conflicts(),
              testing::Contains(testing::Field(&Conflict::reason, ConflictReason::fenced_write)));
}

TEST_F(FencesTest, VersionFourMergesMarksAndKeepsItsOwnRules) {
  south.options.version = 4;
  north.run(fence_command("k", {"orders"}));
  exchange();
  EXPECT_FALSE(south.state.find_operation("k"));
  north.options.version = 4;
  EXPECT_EQ(north.refusal(write_to("drafts")), Errc::operation_fenced);
  north.must(call_of("place"));
  const Revision before = north.state.counters().revision;
  north.run(fence_command("other"));
  EXPECT_EQ(north.state.counters().revision, before);
}

}  // namespace
}  // namespace mainstay::record
