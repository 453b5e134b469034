#include <gtest/gtest.h>

#include "runtime/record/expiry_pace.hpp"
#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

TEST(DriverSpaceTest, AnIdleLeaderRecordsOnlyTheTimeThatItHasSeenPass) {
  constexpr std::uint64_t idle = record::idle_time_entry_ms;
  TestNode node{1, members_of(1)};
  node.elect();
  const auto appends_at = [&node](std::uint64_t millis, std::uint64_t since, bool confirmed) {
    const consensus::Index last = node.driver->core().status().last;
    node.driver->run(millis, {.steady_since = since, .confirmed = confirmed});
    return node.driver->core().status().last > last;
  };
  node.driver->set_version(record::version_floor - 1);
  EXPECT_FALSE(appends_at(2 * idle, 1, true));
  node.driver->set_version(record::version_floor);
  EXPECT_FALSE(appends_at(2 * idle, 1, false));
  EXPECT_FALSE(appends_at(2 * idle, idle + 1, true));
  EXPECT_TRUE(appends_at(2 * idle, idle, true));
  EXPECT_FALSE(appends_at(3 * idle - 1, idle, true));
  EXPECT_TRUE(appends_at(3 * idle, idle, true));
  node.catch_up();
  EXPECT_EQ(wire::decode_log_batch(node.applied.back().payload).value().wall_millis, 3 * idle);
}

TEST(DriverSpaceTest, OverdueRowsGetEveryIdleTickAndEveryFourthBusyOne) {
  TestNode node{1, members_of(1)};
  node.work_left = true;
  node.elect();
  node.driver->set_version(record::version_floor);
  const auto before = node.checks();
  node.run_ticks(41);
  EXPECT_EQ(node.checks() - before, 41);
  for (std::uint64_t id = 1; id <= 41; ++id) {
    node.propose(id);
    node.run_ticks(1);
  }
  EXPECT_EQ(node.checks() - before, 41 + 11);
}

TEST(DriverSpaceTest, WritesWaitUntilTheLogsHaveRoom) {
  std::uint64_t used = 0;
  DriverOptions options;
  options.log_usage = [&used] { return store::StoreUsage{used, used, 64 * limits::mib}; };
  Room room{3, options};
  TestNode& leader = room.elect();
  const auto is_applied_after_ticks = [&room, &leader] {
    for (int i = 0; i < 60; ++i) room.tick();
    return std::ranges::count(leader.applied, consensus::EntryKind::batch,
                              &consensus::Entry::kind) == 1;
  };
  used = 40 * limits::mib;
  leader.propose(1);
  EXPECT_FALSE(is_applied_after_ticks());
  used = 0;
  leader.driver->run(1000);
  ASSERT_EQ(leader.answers.size(), 1U);
  used = 50 * limits::mib;
  EXPECT_FALSE(is_applied_after_ticks()) << "the followers have no room";
  used = 0;
  EXPECT_TRUE(is_applied_after_ticks());
  EXPECT_EQ(room.leader(), &leader);
}

}  // namespace
}  // namespace mainstay::replica
