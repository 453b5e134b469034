#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

class IdleDriverTest : public ::testing::Test {
 protected:
  IdleDriverTest() {
    for (int i = 0; i < 20; ++i) room_.tick();
  }
  static std::uint32_t sleep_once(TestNode& node) {
    const std::uint32_t ticks = node.driver->ticks_to_sleep();
    node.driver->tick(ticks);
    node.driver->run(1000);
    return ticks;
  }

  Room room_{3};
  TestNode& leader_ = room_.elect();
  TestNode& follower_ = room_.at(NodeId{leader_.driver->core().leader().value % 3 + 1});
};

TEST_F(IdleDriverTest, ALeaderWakesOnlyForHeartbeatsUntilAWriteArrives) {
  sleep_once(leader_);
  for (int i = 0; i < 5; ++i) {
    room_.run();
    EXPECT_EQ(sleep_once(leader_), consensus::CoreOptions{}.heartbeat_ticks);
    EXPECT_EQ(leader_.sent.size(), 2U);
  }
  leader_.propose(1);
  room_.run();
  EXPECT_EQ(leader_.driver->ticks_to_sleep(), 1U);
}

TEST_F(IdleDriverTest, ASleepingFollowerCampaignsOnTime) {
  EXPECT_GT(follower_.driver->ticks_to_sleep(), consensus::CoreOptions{}.heartbeat_ticks);
  consensus::ElectionTimer timer = follower_.driver->core().election_timer();
  while (follower_.sent.empty() && timer.elapsed < 100) timer.elapsed += sleep_once(follower_);
  EXPECT_EQ(timer.elapsed, timer.timeout);
}

TEST_F(IdleDriverTest, TheLossOfTheLeadersLinkShortensTheSleep) {
  follower_.driver->peer_down(follower_.driver->core().leader());
  EXPECT_LE(sleep_once(follower_), 3U);
  EXPECT_EQ(follower_.driver->core().role(), CoreRole::pre_candidate);
}

}  // namespace
}  // namespace mainstay::replica
