#include "runtime/replication/store/fatal.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

TEST(StopProcess, EndsWithAnInputOutputErrorAndSaysWhy) {
  ::testing::FLAGS_gtest_death_test_style = "threadsafe";
  EXPECT_EXIT(stop_process()(Error{Errc::corrupt, "record 7 is damaged"}),
              ::testing::ExitedWithCode(74), "corrupt: record 7 is damaged");
}

TEST(StopProcess, ANodeThatNeedsALaterReleaseHasAnExitCodeOfItsOwn) {
  ::testing::FLAGS_gtest_death_test_style = "threadsafe";
  EXPECT_EXIT(stop_process()(Error{Errc::wrong_version, "start a later release"}),
              ::testing::ExitedWithCode(76), "wrong_version: start a later release");
}

TEST(StopProcess, OnlyDamageIsNotedForTheNextStart) {
  // With this style, the forked child process uses the same temporary directory.
  ::testing::FLAGS_gtest_death_test_style = "fast";
  const TemporaryDirectory directory;
  const auto note = directory.path() / damage_note_name;
  EXPECT_EXIT(stop_process(directory.path())(Error{Errc::io_error, "no answer"}),
              ::testing::ExitedWithCode(74), "");
  EXPECT_FALSE(std::filesystem::exists(note));
  EXPECT_EXIT(stop_process(directory.path())(Error{Errc::corrupt, "record 7 is damaged"}),
              ::testing::ExitedWithCode(74), "");
  EXPECT_EQ(read_whole(note), "record 7 is damaged\n");
}

}  // namespace
}  // namespace mainstay::store
