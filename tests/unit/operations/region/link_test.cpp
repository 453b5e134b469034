#include "runtime/operations/region/link.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

using LinkTest = LinkedRegions;

TEST_F(LinkTest, WritesCrossBothWaysWithoutWaitingForAHeartbeat) {
  run(5);
  north.must(writing("orders", "n", "1"));
  south.must(writing("orders", "s", "2"));
  run(1);
  EXPECT_TRUE(has_record(south, "orders", "n"));
  EXPECT_TRUE(has_record(north, "orders", "s"));
  EXPECT_THAT(problems_of(at_north.status()), testing::IsEmpty());
}

TEST_F(LinkTest, IdleRegionsDoNotKeepEachOtherBusy) {
  run(10);
  const record::Revision before = north.state.counters().revision;
  run(60);
  EXPECT_LE(north.state.counters().revision - before, 62U) << "a heartbeat and a page every 2 s";
}

TEST_F(LinkTest, ACutLinkIsReportedAndHealsByItself) {
  set_link(false);
  north.must(writing("orders", "n", "1"));
  run(40);
  EXPECT_EQ(at_south.link_cause(), Cause::unreachable);
  EXPECT_TRUE(at_north.acts());
  set_link(true);
  run(5);
  EXPECT_EQ(at_south.link_cause(), std::nullopt);
  EXPECT_TRUE(has_record(south, "orders", "n"));
}

TEST_F(LinkTest, APauseStopsBothDirectionsAndEndsByItself) {
  run(3);
  carry_out(north, plan_pause(north.state, north.now, Millis{20'000}));
  north.must(writing("orders", "n", "1"));
  south.must(writing("orders", "s", "2"));
  run(18);
  EXPECT_EQ(at_north.link_cause(), Cause::paused);
  EXPECT_EQ(at_south.link_cause(), Cause::peer_paused);
  EXPECT_FALSE(has_record(south, "orders", "n") || has_record(north, "orders", "s"));
  EXPECT_TRUE(at_north.acts());
  run(6);
  EXPECT_TRUE(has_record(south, "orders", "n") && has_record(north, "orders", "s"));
  EXPECT_EQ(at_south.status().link, LinkState::up);
}

TEST_F(LinkTest, AClockThatIsFarAheadStopsTheLinkAndChangesNothing) {
  south.now += 2 * hour;
  south.must(writing("orders", "s", "2"));
  run(5);
  EXPECT_EQ(at_north.status().link, LinkState::stopped);
  EXPECT_EQ(at_north.link_cause(), Cause::clock_ahead);
  EXPECT_FALSE(has_record(north, "orders", "s"));
}

TEST_F(LinkTest, ASmallClockOffsetIsMeasuredInBothRegions) {
  south.now += 3 * second;
  run(20);
  EXPECT_EQ(at_north.status().clock_offset_ms, 3000);
  EXPECT_EQ(at_south.status().clock_offset_ms, -3000);
  EXPECT_THAT(problems_of(at_north.status()), testing::ElementsAre("region-clock-offset"));
}

TEST_F(LinkTest, ARemovedPairingStopsTheOtherRegionsLink) {
  checks_one_primary = false;
  carry_out(north, plan_remove(north.state, north.now));
  const record::Revision removed_at = north.state.counters().revision;
  run(5);
  EXPECT_EQ(north.state.counters().revision, removed_at);
  EXPECT_EQ(at_south.link_cause(), Cause::peer_not_paired);
  north.must(record::pair_regions("north", "west"));
  run(5);
  EXPECT_EQ(at_south.link_cause(), Cause::wrong_peer);
}

// Both regions ran an old release at cluster version 3, and have writes that the other one lacks.
// North gets this release an hour before south.
TEST_F(LinkTest, AnOldPairLosesNothingIfItsRegionsReachTheFloorAtDifferentTimes) {
  for (TestRegion* region : {&north, &south})
    region->options.version = region->newest = record::regions_version;
  exchange();
  north.must(writing("orders", "n-old", "1"));
  south.must(writing("orders", "s-old", "2"));
  const auto upgrade_site = [](Site& site) {
    site.records.options.version = record::version_floor;
    site.records.newest = record::newest_version();
    site.restart(false);
  };
  upgrade_site(at_north);
  north.must(writing("orders", "n-new", "3"));
  run(5);
  wait(hour);
  south.must(writing("orders", "s-late", "4"));
  run(5);
  EXPECT_EQ(at_north.status().link, LinkState::stopped);
  EXPECT_EQ(at_north.link_cause(), Cause::cluster_version);
  EXPECT_THAT(at_north.status().link_fault.value().detail,
              testing::StartsWith("it has cluster version 3, but this release needs version 5"));
  EXPECT_FALSE(has_record(north, "orders", "s-old") || has_record(south, "orders", "n-old"));
  EXPECT_TRUE(plan_hand_over(north.state, north.now, false).refusal);

  upgrade_site(at_south);
  run(20);
  for (const Site* site : {&at_north, &at_south}) {
    EXPECT_EQ(site->status().link, LinkState::up);
    for (const char* key : {"n-old", "s-old", "n-new", "s-late"})
      EXPECT_TRUE(has_record(site->records, "orders", key)) << key;
    EXPECT_THAT(site->records.conflicts(), testing::IsEmpty());
  }
  EXPECT_TRUE(at_north.acts());
}

TEST_F(LinkTest, ConflictsThatNeedNoDecisionExpire) {
  north.must(writing("orders", "k", "1"));
  south.must(writing("orders", "k", "2"));
  run(5);
  ASSERT_EQ(north.conflicts().size(), 1U);
  for (int day = 0; day < 31; ++day) {
    wait(24 * hour);
    run(5);
  }
  run(65);
  EXPECT_THAT(south.conflicts(), testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::region
