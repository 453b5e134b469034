#include "runtime/replication/requests/write_pace.hpp"

#include <gtest/gtest.h>

namespace mainstay::requests {
namespace {

using namespace std::chrono_literals;

TEST(WritePaceTest, ABurstIsLimitedOnlyOnceWritesFinish) {
  WritePace pace{100, 100};
  const MonotonicTime start{1s};
  pace.queued(2 * WritePace::burst_work_max, start);
  pace.sent(100, start);
  EXPECT_FALSE(pace.may_send(start));
  EXPECT_FALSE(pace.is_full()) << "it may be an election";
  pace.applied(100, start, start + 5ms);
  EXPECT_TRUE(pace.is_full());
  pace.sent(199, start + 5ms);
  EXPECT_TRUE(pace.may_send(start + 5ms));
  EXPECT_FALSE(pace.may_send(start + 1s));
}

TEST(OverloadSpellTest, LastsFromTheFirstRejectionUntilAGap) {
  OverloadSpell spell;
  const MonotonicTime start{1s};
  EXPECT_EQ(spell.seconds(start), 0);
  for (int second = 0; second <= 60; second += 5) spell.rejected(start + second * 1s);
  EXPECT_EQ(spell.seconds(start + 69s), 60);
  EXPECT_EQ(spell.seconds(start + 70s), 0);
  spell.rejected(start + 71s);
  EXPECT_EQ(spell.seconds(start + 72s), 0);
}

}  // namespace
}  // namespace mainstay::requests
