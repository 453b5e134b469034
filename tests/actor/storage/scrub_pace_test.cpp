#include "actors/storage/scrub_pace.hpp"

#include <gtest/gtest.h>

namespace mainstay::storage {
namespace {

// Returns how long the scrubber pauses during 100 ms of work, while the node applies `entries` log
// entries per millisecond of that work.
Millis rested(std::uint64_t entries) {
  MonotonicTime now{};
  ScrubPace pace{now, 0};
  Millis all{0};
  for (std::uint64_t worked = 1; worked <= 100; ++worked) {
    now += Millis{1};
    const Millis rest = pace.rest(now, worked * entries);
    now += rest;
    all += rest;
  }
  return all;
}

TEST(ScrubPace, rests_nine_tenths_of_the_time_while_the_node_is_written_to) {
  EXPECT_EQ(rested(1), Millis{900});
  EXPECT_EQ(rested(0), Millis{0});
}

TEST(ScrubPace, keeps_resting_while_the_applier_works_on_one_batch) {
  MonotonicTime now{};
  ScrubPace pace{now, 0};
  EXPECT_EQ(pace.rest(now += Millis{2}, 1), Millis{18});
  EXPECT_EQ(pace.rest(now += Millis{100}, 1), Millis{18});
  EXPECT_EQ(pace.rest(now += Millis{1000}, 1), Millis{0});
}

}  // namespace
}  // namespace mainstay::storage
