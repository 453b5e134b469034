#include "runtime/replication/replica/entry_pace.hpp"

#include <gtest/gtest.h>

namespace mainstay::replica {
namespace {

// Runs `ticks` identical ticks. Returns whether the leader is then limited to one entry per tick.
bool paced_after(EntryPace& pace, int ticks, Micros lateness, int read_rounds, std::size_t writes) {
  for (int tick = 0; tick < ticks; ++tick) {
    for (int i = 0; i < read_rounds; ++i) pace.count_read_round();
    pace.count_writes(writes);
    pace.tick(lateness);
  }
  return pace.one_a_tick();
}

TEST(EntryPaceTest, OnlyWhereTheProcessorIsShortAndMostAreReads) {
  EntryPace pace;
  EXPECT_FALSE(paced_after(pace, 50, Micros{200}, 15, 20)) << "there is room";
  EXPECT_TRUE(paced_after(pace, 50, Micros{1000}, 15, 20));
  EXPECT_FALSE(paced_after(pace, 1, Micros{1000}, 15, 50)) << "most are writes";
  EXPECT_FALSE(paced_after(pace, 1, Micros{1000}, 3, 1)) << "others take the processor";
  EXPECT_TRUE(paced_after(pace, 1, Micros{1000}, 15, 20));
  EXPECT_FALSE(paced_after(pace, 10, Micros{200}, 15, 20)) << "there is room again";
}

TEST(EntryPaceTest, ASingleStallChangesNothing) {
  EntryPace pace;
  paced_after(pace, 50, Micros{200}, 15, 20);
  EXPECT_FALSE(paced_after(pace, 1, Millis{300}, 15, 20));
}

}  // namespace
}  // namespace mainstay::replica
