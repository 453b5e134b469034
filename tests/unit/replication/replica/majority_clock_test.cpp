#include "runtime/replication/replica/majority_clock.hpp"

#include <gtest/gtest.h>

#include "tests/sim/clock_simulation.hpp"

namespace mainstay::replica {
namespace {

using namespace std::chrono_literals;

// Simulates node 1 of three voters. Each clock is given as its offset from the true time.
class MajorityClockTest : public testing::Test {
 protected:
  static constexpr Millis year = std::chrono::days{365};

  // Advances time by one second and reports each node's clock. An empty optional means that the
  // peer is down.
  void tick(Millis own, std::optional<Millis> second, std::optional<Millis> third) {
    now += 1s;
    for (const auto& [id, error] : {std::pair{NodeId{2}, second}, std::pair{NodeId{3}, third}}) {
      if (error)
        clock.report(id, millis(*error), now);
      else
        clock.forget(id);
    }
    clock.update(voters, stored, WallTime{Millis{millis(own)}}, now);
  }
  std::uint64_t millis(Millis error = {}) const {
    const Millis running = std::chrono::duration_cast<Millis>(now.time_since_epoch());
    return static_cast<std::uint64_t>((56 * year + running + error).count());
  }
  EntryTime entry() { return clock.entry_time(term, now); }

  MajorityClock clock{NodeId{1}};
  std::vector<NodeId> voters{NodeId{1}, NodeId{2}, NodeId{3}};
  StoredTime stored;
  MonotonicTime now{1h};
  std::uint64_t term = 1;
};

TEST_F(MajorityClockTest, TheLeadersOwnWrongClockHasNoEffect) {
  for (const Millis error : {year, -year, 0ms, 30'000ms}) {
    tick(error, 0ms, 0ms);
    EXPECT_EQ(entry().wall_millis, millis());
    EXPECT_TRUE(entry().proof.confirmed);
    EXPECT_EQ(clock.status(now).difference_ms, error.count());
    EXPECT_EQ(clock.status(now).jump_ms, 0);
  }
}

TEST_F(MajorityClockTest, ClocksThatAllDifferGiveTheirMedian) {
  tick(90s, -40s, 5s);
  EXPECT_EQ(entry().wall_millis, millis(5s));
  EXPECT_TRUE(entry().proof.confirmed);
}

TEST_F(MajorityClockTest, TwoThatDisagreeContinueTheConfirmedTime) {
  tick(0ms, 0ms, 0ms);
  for (const Millis error : {year, -year}) {
    tick(error, 0ms, {});
    EXPECT_EQ(entry().wall_millis, millis());
    EXPECT_TRUE(entry().proof.confirmed);
  }
}

TEST_F(MajorityClockTest, TwoThatDisagreeFromTheStartTakeTheEarliestPossibleClock) {
  stored.millis = millis(-72h);
  for (const Millis error : {year, -year}) {
    tick(error, 0ms, {});
    EXPECT_EQ(entry().wall_millis, millis());
    EXPECT_FALSE(entry().proof.confirmed);
  }
}

TEST_F(MajorityClockTest, WithoutAQuorumOfClocksTheTimeStands) {
  stored.millis = millis(-72h);
  tick(year, {}, {});
  EXPECT_EQ(entry().wall_millis, stored.millis);
  EXPECT_FALSE(entry().proof.confirmed);
  EXPECT_FALSE(clock.offset());
}

TEST_F(MajorityClockTest, OnlyVotersCountAndAnyReportIsSafe) {
  clock.report(NodeId{4}, UINT64_MAX, now);
  clock.report(NodeId{5}, UINT64_MAX, now);
  tick(0ms, year, 0ms);
  EXPECT_EQ(entry().wall_millis, millis());
}

TEST_F(MajorityClockTest, AJumpOfMostClocksIsFollowedAndShownUntilAReset) {
  tick(0ms, 0ms, 0ms);
  entry();
  tick(0ms, year, year);
  const std::uint64_t jumped = millis(year);
  tick(0ms, year, year);
  EXPECT_EQ(entry().wall_millis, millis(year));
  EXPECT_EQ(entry().proof.steady_since, jumped);
  EXPECT_EQ(entry().proof.jumped_to, jumped);
  EXPECT_EQ(clock.status(now).jump_ms, year.count());
  EXPECT_EQ(clock.status(now + 25h).jump_ms, 0);
  stored.reset = 7;
  tick(0ms, year, year);
  EXPECT_EQ(clock.status(now).jump_ms, 0);
}

// The state machine then keeps the rows of the skipped time, also in a cluster that was just raised
// to the floor.
TEST_F(MajorityClockTest, TheFirstEntryAfterALongStopShowsThatNoLeaderSawTheTimePass) {
  stored = {.millis = millis(-72h)};
  tick(0ms, 0ms, 0ms);
  EXPECT_EQ(entry().wall_millis, millis());
  EXPECT_EQ(entry().proof.steady_since, millis());
  EXPECT_TRUE(clock.status(now).confirmed);
  EXPECT_EQ(clock.status(now).jump_ms, 0);
}

TEST_F(MajorityClockTest, ClocksThatReturnIntoASkippedSpanUndoTheJump) {
  voters = {NodeId{1}};
  stored = {millis(year), millis(), millis(year), 0};
  tick(0ms, {}, {});
  EXPECT_TRUE(entry().proof.undoes_jump);
  tick(-1h, {}, {});
  EXPECT_FALSE(entry().proof.undoes_jump);
}

TEST(ClockSimulation, SeedsKeepTheInvariants) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed)
    if (const auto violation = sim::run_clock_seed(seed))
      FAIL() << "seed " << seed << ": " << violation->what;
}

}  // namespace
}  // namespace mainstay::replica
