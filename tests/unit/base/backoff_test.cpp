#include "runtime/base/backoff.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

using namespace std::chrono_literals;

TEST(Backoff, doubles_to_its_longest_with_jitter_over_the_upper_half) {
  SeededRandom random{7};
  for (int run = 0; run < 100; ++run) {
    Backoff backoff{50ms, 2000ms, random};
    for (Millis whole : {50ms, 100ms, 200ms, 400ms, 800ms, 1600ms, 2000ms, 2000ms}) {
      const Millis wait = backoff.next();
      EXPECT_GE(wait, whole / 2);
      EXPECT_LE(wait, whole);
    }
    backoff.reset();
    EXPECT_LE(backoff.next(), 50ms);
  }
}

TEST(Backoff, both_forms_without_jitter_give_the_same_waits) {
  Millis last{0};
  std::size_t failures = 0;
  for (Millis wait : {250ms, 500ms, 1000ms, 1001ms, 1001ms}) {
    last = next_backoff(last, 250ms, 1001ms);
    EXPECT_EQ(last, wait);
    EXPECT_EQ(backoff_after(failures++, 250ms, 1001ms), wait);
  }
}

TEST(Backoff, never_exceeds_its_longest_or_overflows) {
  EXPECT_EQ(next_backoff(0ms, 20ms, 10ms), 10ms);
  EXPECT_EQ(next_backoff(Millis::max() - 1ms, 1s), Millis::max());
  EXPECT_EQ(backoff_after(SIZE_MAX, 1s, 60s), 60s);
}

}  // namespace
}  // namespace mainstay
