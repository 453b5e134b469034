#include "runtime/operations/events/region_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/events/event_lines.hpp"

namespace mainstay::events {
namespace {

class RegionWatchTest : public testing::Test {
 protected:
  Lines observe(Millis later = Millis{1'000}) {
    now_ += later;
    return lines_of(watch_.observe(status_, taken_, now_));
  }
  void pair() {
    status_.pairing.id = "first";
    status_.pairing.self = 1;
    status_.pairing.peer = 2;
    status_.pairing.self_name = "north";
    status_.pairing.peer_name = "south";
    status_.homes[record::default_home] = {1, 1};
  }
  Lines link(region::LinkState state, std::optional<region::Cause> cause) {
    status_.link = state;
    status_.link_fault = cause ? std::optional{region::Fault{*cause}} : std::nullopt;
    return observe();
  }

  RegionWatch watch_;
  region::Status status_;
  record::TakeOver taken_;
  WallTime now_ = WallTime{} + std::chrono::hours{1};
};

TEST_F(RegionWatchTest, FollowsAPairFromItsBeginningToItsEnd) {
  using region::LinkState;
  EXPECT_EQ(observe(), Lines{});
  pair();
  EXPECT_EQ(observe(), Lines{"region_paired peer=south"});
  status_.pairing.heard_millis = 1;
  EXPECT_EQ(link(LinkState::up, {}), Lines{"region_joined peer=south"});
  EXPECT_EQ(link(LinkState::down, region::Cause::silent),
            Lines{"region_link_down peer=south reason=silent"});
  EXPECT_EQ(observe(), Lines{});
  EXPECT_EQ(link(LinkState::stopped, region::Cause::wrong_peer),
            Lines{"region_link_stopped peer=south reason=wrong_peer"});
  taken_.region = status_.homes[record::default_home].holder = 2;
  EXPECT_EQ(link(LinkState::up, {}),
            (Lines{"region_link_recovered peer=south", "region_taken_over peer=south region=south",
                   "region_primary_changed peer=south region=south"}));
  status_.pairing.peer = 0;
  EXPECT_EQ(observe(), Lines{"region_removed peer=south"});
}

TEST_F(RegionWatchTest, TheFirstStateIsNoEventAndConflictsAreSummedUp) {
  pair();
  status_.conflicts.open = 5;
  EXPECT_EQ(observe(), Lines{});
  status_.conflicts.open = 6;
  EXPECT_EQ(observe(), Lines{"region_conflicts peer=south count=1"});
  status_.conflicts.open = 8;
  EXPECT_EQ(observe(), Lines{});
  EXPECT_EQ(observe(RegionWatch::conflicts_reported_every),
            Lines{"region_conflicts peer=south count=2"});
}

}  // namespace
}  // namespace mainstay::events
