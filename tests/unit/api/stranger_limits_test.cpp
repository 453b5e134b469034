#include "runtime/api/stranger_limits.hpp"

#include <gtest/gtest.h>

namespace mainstay::api {
namespace {

constexpr MonotonicTime start = MonotonicTime{} + Millis{3'600'000};
constexpr Millis one{limits::denial_entry_ms};

TEST(StrangerLimits, RechecksAreBounded) {
  StrangerLimits strangers;
  for (std::size_t i = 0; i < limits::token_rechecks_max; ++i)
    EXPECT_TRUE(strangers.begin_recheck());
  EXPECT_FALSE(strangers.begin_recheck());
  strangers.end_recheck();
  EXPECT_TRUE(strangers.begin_recheck());
  EXPECT_FALSE(strangers.begin_recheck());
}

TEST(StrangerLimits, DenialsAreToldAFewAtOnceThenOneAMinuteWithTheNumberOfTheOthers) {
  StrangerLimits strangers;
  for (std::size_t i = 0; i < limits::denial_entries_max; ++i)
    EXPECT_EQ(strangers.admit_denial(start), 0u);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(strangers.admit_denial(start + one / 2), std::nullopt);
  EXPECT_EQ(strangers.admit_denial(start + one), 5u);
  EXPECT_EQ(strangers.admit_denial(start + one), std::nullopt);
  // Even after a long quiet period, only `denial_entries_max` denials are recorded in one burst.
  for (std::size_t i = 0; i < limits::denial_entries_max; ++i)
    EXPECT_TRUE(strangers.admit_denial(start + 1000 * one).has_value());
  EXPECT_EQ(strangers.admit_denial(start + 1000 * one), std::nullopt);
}

}  // namespace
}  // namespace mainstay::api
