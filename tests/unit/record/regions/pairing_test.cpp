#include "runtime/record/regions/pairing.hpp"

#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class PairingTest : public TwoRegions {
 protected:
  static std::string orders_after(const TestRegion& region, const FeedMark& mark) {
    std::string keys;
    EXPECT_TRUE(scan_changes(region.state, resume_after(region.state, mark), 0,
                             [&keys](const ChangeView& view) {
                               if (view.change->collection == "orders") keys += view.change->key;
                               return true;
                             }));
    return keys;
  }
};

TEST_F(PairingTest, TheOtherRegionContinuesAFeedWithoutMissingAChange) {
  north.must(writing("orders", "A", "1"));
  exchange();
  south.must(writing("orders", "B", "1"));
  const Revision seen = north.state.counters().revision;
  north.must(writing("orders", "C", "1"));
  exchange();
  const FeedMark mark = mark_at(north.state, seen);
  EXPECT_EQ(orders_after(north, mark), "CB");
  EXPECT_EQ(orders_after(south, mark), "BC");
  EXPECT_EQ(orders_after(north, mark_at(south.state, south.state.counters().revision)), "");
}

TEST_F(PairingTest, AMarkFromBeforeTheJoinPointsIntoTheSharedTimeline) {
  EXPECT_EQ(mark_at(north.state, 1), (FeedMark{0, 1}));
  north.must(remove_region());
  const Revision seen = north.must(pair_regions("north", "west")).revision;
  north.must(writing("orders", "A", "1"));
  join(south, north, "west");
  south.must(writing("orders", "B", "1"));
  EXPECT_EQ(orders_after(south, mark_at(north.state, seen)), "AB");
  EXPECT_EQ(orders_after(south, mark_at(north.state, north.state.counters().revision)), "B");
}

TEST_F(PairingTest, TheClusterVersionStaysWithinWhatThePeerSupports) {
  EXPECT_TRUE(check_regions_allow(north.state, regions_version));
  EXPECT_FALSE(check_regions_allow(north.state, regions_version + 1));
  north.must(remove_region());
  EXPECT_TRUE(check_regions_allow(north.state, regions_version + 1));
}

}  // namespace
}  // namespace mainstay::record
