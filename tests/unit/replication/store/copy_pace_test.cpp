#include "runtime/replication/store/copy_pace.hpp"

#include <gtest/gtest.h>

namespace mainstay::store {
namespace {

class CopyPaceTest : public testing::Test {
 protected:
  // Simulates `time` of copying in steps. Each step waits `waiting` for a CPU. `is_written`
  // simulates concurrent client writes. Returns the total time for which the copy was paused.
  Micros copy(Millis time, Micros waiting, bool is_written) {
    Micros rested{0};
    for (Millis done{0}; done < time; done += CopyPace::work_time) {
      times_.running += CopyPace::work_time;
      times_.waiting += waiting;
      now_ += CopyPace::work_time + waiting;
      const Micros rest = pace_.rest_after(times_, applied_ += is_written ? 1 : 0, now_);
      now_ += rest;
      rested += rest;
    }
    return rested;
  }

  static constexpr Micros contended{2000}, uncontended{50};
  static constexpr Millis second{1000};

  CopyPace pace_;
  // The times are not zero, because the thread has done other work before.
  sys::ThreadTimes times_{Micros{90'000'000}, Micros{70'000'000}};
  std::uint64_t applied_ = 10;
  MonotonicTime now_ = MonotonicTime{} + second;
};

TEST_F(CopyPaceTest, RestsWhileClientsWriteAndTheProcessorsAreBusy) {
  copy(second, contended, true);
  EXPECT_EQ(copy(second, contended, true), CopyPace::rest_factor * second);
}

TEST_F(CopyPaceTest, ACopyForAReplicaRestsLess) {
  pace_ = CopyPace::for_replica();
  copy(second, contended, true);
  EXPECT_EQ(copy(second, contended, true), 2 * second);
}

TEST_F(CopyPaceTest, ASmallCopyNeverRests) {
  EXPECT_EQ(copy(CopyPace::unpaced_time - CopyPace::work_time, contended, true), Micros{0});
}

TEST_F(CopyPaceTest, RunsAtFullSpeedOnAFreeProcessor) {
  EXPECT_EQ(copy(10 * second, uncontended, true), Micros{0});
}

TEST_F(CopyPaceTest, RunsAtFullSpeedWhileNobodyWrites) {
  EXPECT_EQ(copy(10 * second, contended, false), Micros{0});
}

TEST_F(CopyPaceTest, SpeedsUpWhenTheLoadEnds) {
  ASSERT_GT(copy(second, contended, true), Micros{0});
  copy(second, uncontended, true);
  EXPECT_EQ(copy(second, uncontended, true), Micros{0});
}

TEST_F(CopyPaceTest, OneRestIsShortEnoughToStopTheCopyPromptly) {
  copy(second, contended, true);
  times_.running += second;
  times_.waiting += second;
  EXPECT_EQ(pace_.rest_after(times_, ++applied_, now_ + 2 * second), CopyPace::rest_max);
}

}  // namespace
}  // namespace mainstay::store
