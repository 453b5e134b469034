#include "runtime/replication/replica/apply_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

TEST(ApplyWatchTest, AnIdleOrSlowApplierIsNotStalled) {
  ApplyWatch watch;
  watch.tick(ApplyWatch::stall_ticks);
  EXPECT_FALSE(watch.is_stalled());
  watch.handed(9);
  for (consensus::Index index = 1; index <= 5; ++index) {
    watch.tick(ApplyWatch::stall_ticks - 1);
    EXPECT_FALSE(watch.is_stalled());
    watch.applied(index);
  }
  watch.tick(ApplyWatch::stall_ticks);
  EXPECT_TRUE(watch.is_stalled());
}

TEST(ApplyWatchTest, ALeaderWhoseApplierHangsHandsOverAndReportsIt) {
  Room room{3};
  TestNode& hung = room.elect();
  const NodeId id = hung.driver->core().status().id;
  hung.applies = false;
  hung.propose(1, NodeId{});
  for (std::uint32_t tick = 0; tick < ApplyWatch::stall_ticks + 100; ++tick) room.tick();
  ASSERT_NE(&room.elect(), &hung);
  const auto is_avoided = [&room, id] {
    return room.elect().driver->core().status().members.at(id.value - 1).draining;
  };
  EXPECT_TRUE(is_avoided());
  EXPECT_FALSE(hung.driver->view().draining);
  hung.applies = true;
  for (int tick = 0; tick < 20; ++tick) room.tick();
  EXPECT_FALSE(is_avoided());
}

}  // namespace
}  // namespace mainstay::replica
