#include "runtime/operations/backup/storage/retries.hpp"

#include <vector>

#include <gmock/gmock.h>

namespace mainstay::backup {
namespace {

class RetriesTest : public ::testing::Test, public sys::Clock {
 protected:
  MonotonicTime monotonic() const override { return now_; }
  WallTime wall() const override { return {}; }

  // Runs a request that fails `failures` times.
  Result<void> run(int failures, Errc code = Errc::unavailable, Millis duration = Millis{0}) {
    attempts_ = 0;
    return retries_.run([&]() -> Result<void> {
      now_ += duration;
      if (++attempts_ <= failures) return fail(code, "no");
      return {};
    });
  }

  MonotonicTime now_;
  std::vector<Millis> pauses_;
  int attempts_ = 0;
  Retries retries_{Millis{45'000}, *this, [this](Millis pause) {
                     pauses_.push_back(pause);
                     now_ += pause;
                   }};
};

TEST_F(RetriesTest, PausesGrowUntilTheRequestSucceeds) {
  retries_.server_answered();
  ASSERT_TRUE(run(9));
  ASSERT_EQ(pauses_.size(), 9U);
  EXPECT_LE(pauses_.front(), Millis{100});
  EXPECT_GE(pauses_.back(), Millis{2'500});
  EXPECT_LE(pauses_.back(), Millis{5'000});
}

TEST_F(RetriesTest, AnOutageEndsWithTheLastError) {
  ASSERT_TRUE(run(0));
  const auto done = run(1'000);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, Errc::unavailable);
  EXPECT_THAT(done.error().message, ::testing::HasSubstr("retried"));
  EXPECT_EQ(now_, MonotonicTime{} + Millis{45'000});
}

TEST_F(RetriesTest, ALongTransferThatBreaksIsRepeated) {
  ASSERT_TRUE(run(0));
  EXPECT_TRUE(run(1, Errc::deadline_exceeded, Millis{600'000}));
}

TEST_F(RetriesTest, AServerThatNeverAnsweredGetsFewAttempts) {
  EXPECT_FALSE(run(1'000));
  EXPECT_EQ(attempts_, 4);
  EXPECT_FALSE(run(1'000, Errc::deadline_exceeded, Millis{30'000}));
  EXPECT_EQ(attempts_, 1);
}

TEST_F(RetriesTest, OtherErrorsAreNotRepeated) {
  for (const Errc code : {Errc::unauthorized, Errc::not_found, Errc::storage_full}) {
    EXPECT_FALSE(run(1, code));
    EXPECT_EQ(attempts_, 1);
  }
}

TEST_F(RetriesTest, TheServerCanAskForALongerPause) {
  retries_.pause_at_least(Millis{7'000});
  ASSERT_TRUE(run(2));
  EXPECT_THAT(pauses_, ::testing::ElementsAre(Millis{7'000}, ::testing::Le(Millis{200})));
}

TEST(RepeatedWrite, SucceedsOnlyIfTheContentIsOurs) {
  const Error exists{Errc::already_exists, "exists"};
  EXPECT_TRUE(settle_repeated_write(std::string{"ours"}, "ours", exists));
  EXPECT_EQ(settle_repeated_write(std::string{"other"}, "ours", exists), Failure{exists});
  EXPECT_EQ(settle_repeated_write(fail(Errc::too_large, ""), "ours", exists), Failure{exists});
  EXPECT_EQ(settle_repeated_write(fail(Errc::unavailable, ""), "ours", exists),
            fail(Errc::unavailable, ""));
}

}  // namespace
}  // namespace mainstay::backup
