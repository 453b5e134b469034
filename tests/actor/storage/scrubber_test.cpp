#include "actors/storage/scrubber.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/store/fatal.hpp"
#include "runtime/sys/file.hpp"
#include "tests/actor/storage/storage_fixture.hpp"

namespace mainstay::storage {
namespace {

using namespace std::chrono_literals;

class ScrubberTest : public StorageTest {
 protected:
  void start(Millis every) {
    every_ = every;
    spawn<Scrubber>(every, *store, metrics, shared, listeners);
  }

  // The scrubber's delayed message to itself keeps the actor alive until that message is due.
  void TearDown() override {
    StorageTest::TearDown();
    run_for(every_, 1min);
  }

  // Advances the time, and returns the total number of finished scrubs.
  std::size_t scrubs_after(Millis time) {
    run_for(time, 1s);
    return scrubs.size();
  }

 private:
  Millis every_{0};
};

TEST_F(ScrubberTest, WaitsUntilTheProcessorHasRoom) {
  start(24h);
  shared->processor_short = true;
  EXPECT_EQ(scrubs_after(10min), 0u);
  shared->processor_short = false;
  EXPECT_EQ(scrubs_after(10s), 1u);
}

TEST_F(ScrubberTest, WaitsAnHourAtMostEachTime) {
  start(2h);
  shared->processor_short = true;
  EXPECT_EQ(scrubs_after(1min + 1h - 1s), 0u);
  EXPECT_EQ(scrubs_after(1s), 1u);
  EXPECT_EQ(scrubs_after(2h + 1h - 1s), 1u);
  EXPECT_EQ(scrubs_after(1s), 2u);
}

TEST_F(ScrubberTest, WaitsNoLongerThanFromOneScrubToTheNext) {
  start(3s);
  shared->processor_short = true;
  EXPECT_EQ(scrubs_after(5s), 0u);
  EXPECT_EQ(scrubs_after(1s), 1u);
}

TEST_F(ScrubberTest, DoesNotWaitOnANodeThatMetDamage) {
  ASSERT_TRUE(sys::write_file_durably(store.path() / store::damage_note_name, "a row"));
  start(24h);
  shared->processor_short = true;
  EXPECT_EQ(scrubs_after(1min), 1u);
}

}  // namespace
}  // namespace mainstay::storage
