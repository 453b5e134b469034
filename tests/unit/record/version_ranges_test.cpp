#include "runtime/record/version_ranges.hpp"

#include <set>

#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class VersionRangesTest : public TwoRegions {
 protected:
  static Version write(TestRegion& region, const char* key) {
    return region.must(writing("orders", key, "1")).results.at(0).version;
  }
  static Version version_in(const TestRegion& region, const char* key) {
    return region.state.find_record("orders", key).value().version;
  }
  // Makes both regions write record A concurrently. The later write wins. The losing region also
  // applies that write, so it counts one more write than the winner.
  void collide(TestRegion& loser, TestRegion& winner) {
    write(loser, "A");
    wait(second);
    write(winner, "A");
    exchange();
  }
  static void restore(TestRegion& copy, const TestRegion& original) {
    copy.state = original.state;
    copy.options = original.options;
    Counters counters = copy.state.counters();
    counters.revision = last_restore(counters.revision) + restored_revisions;
    copy.state.set_counters(counters);
  }
};

TEST_F(VersionRangesTest, AnOutdatedVersionOfThePeerMatchesNothing) {
  finalize();
  collide(north, south);
  const Version outdated = version_in(north, "A");
  EXPECT_EQ(outdated, 2U);
  const Version current = write(south, "A");
  EXPECT_EQ(south.refusal(put("old", "A", "2", version_is(outdated))), Errc::precondition_failed);
  EXPECT_EQ(south.must(put("new", "A", "2", version_is(current))).results.at(0).version,
            current + 1);
}

TEST_F(VersionRangesTest, TheFirstRegionAvoidsNumbersThatItsPeerUsedBeforeTheUpgrade) {
  collide(south, north);
  finalize();
  north.declarations = {};
  ASSERT_EQ(version_in(south, "A"), version_in(north, "A") + 1);
  EXPECT_GT(write(north, "A"), version_range_step);
  EXPECT_EQ(write(north, "new"), 1U);
}

TEST_F(VersionRangesTest, OneFinalizedRegionIsEnough) {
  for (TestRegion* ahead : {&north, &south}) {
    finalize();
    (ahead == &north ? south : north).options.version = regions_version;
    exchange();
    const char* key = ahead->cluster.c_str();
    write(north, key);
    exchange();
    EXPECT_GT(version_in(*ahead, key), version_range_step);
    EXPECT_EQ(version_in(ahead == &north ? south : north, key), 1U);
  }
}

TEST_F(VersionRangesTest, NoRestoreRepeatsAVersionOfAnotherHistory) {
  finalize();
  write(north, "A");
  exchange();
  TestRegion once{"1"}, again{"2"}, later{"3"};
  restore(once, north);
  restore(again, north);
  restore(later, south);
  once.now += 5 * second;
  again.now += 6 * second;
  for (const char* key : {"A", "new"}) {
    std::set<Version> versions;
    for (TestRegion* history : {&north, &south, &once, &again, &later})
      for (int i = 0; i < 3; ++i) EXPECT_TRUE(versions.insert(write(*history, key)).second);
  }
  EXPECT_GT(version_in(later, "A"), version_in(south, "A"));
  EXPECT_EQ(version_in(later, "A") % version_range_step, 4U);
}

TEST_F(VersionRangesTest, ADeletionReportsTheVersionThatItStored) {
  write(south, "A");
  finalize();
  const Version reported = south.must(deleting("orders", "A")).results.at(0).version;
  EXPECT_EQ(reported, version_in(south, "A"));
}

TEST_F(VersionRangesTest, VersionThreeCountsOnAndStoresNothingNew) {
  EXPECT_EQ(write(south, "A"), 1U);
  EXPECT_FALSE(south.state.find_record(system_collection::regions, "versions"));
  finalize();
  const Version high = write(south, "A");
  south.options.version = regions_version;
  exchange();
  EXPECT_EQ(write(south, "A"), high + 1);
  EXPECT_EQ(read_distinct_since(south.state), 0U);
}

}  // namespace
}  // namespace mainstay::record
