#include <gtest/gtest.h>

#include "runtime/record/expiry_pace.hpp"
#include "tests/unit/replica/driver_fixture.hpp"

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
  node.driver->set_version(3);
  EXPECT_FALSE(appends_at(2 * idle, 1, true));
  node.driver->set_version(4);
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
  node.driver->set_version(4);
  const auto before = node.checks();
  node.run_ticks(41);
  EXPECT_EQ(node.checks() - before, 41);
  for (std::uint64_t id = 1; id <= 41; ++id) {
    node.propose(id);
    node.run_ticks(1);
  }
  EXPECT_EQ(node.checks() - before, 41 + 11);
}

}  // namespace
}  // namespace mainstay::replica
