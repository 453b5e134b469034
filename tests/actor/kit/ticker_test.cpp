#include "actors/kit/ticker.hpp"

#include <gtest/gtest.h>

namespace mainstay::kit {
namespace {

using namespace std::chrono_literals;

TEST(TickPace, a_punctual_wake_is_one_period_on_a_fixed_grid) {
  const MonotonicTime start{};
  TickPace pace{10ms, start};
  const Tick tick = pace.wake(start + 10ms + 100us);
  EXPECT_EQ(tick.periods, 1u);
  EXPECT_EQ(tick.lateness, 100us);
  EXPECT_EQ(pace.next_due(), start + 20ms);
}

TEST(TickPace, a_late_wake_counts_the_missed_periods_and_keeps_the_grid) {
  const MonotonicTime start{};
  TickPace pace{10ms, start};
  const Tick tick = pace.wake(start + 47ms);
  EXPECT_EQ(tick.periods, 4u);
  EXPECT_EQ(tick.lateness, 37ms);
  EXPECT_EQ(pace.next_due(), start + 50ms);
}

}  // namespace
}  // namespace mainstay::kit
