#include "runtime/sys/crash_notes.hpp"

#include <filesystem>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

// Creating a Suspect (code to blame for a crash) installs the signal handlers. The death tests in
// this program expect to install them first, so a Suspect is created only in child processes.
class CrashNotesTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(data_); }
  CrashNotes read(const char* type = "service") const { return {data_, type}; }
  void crash_while_running() {
    const auto die = [this] {
      read().running("a", 4)->blame("planted");
      std::_Exit(1);
    };
    EXPECT_DEATH(die(), "service 'a' crashed the node with planted");
  }

  Path data_ = std::filesystem::temp_directory_path() / ("notes-" + std::to_string(getpid()));
};

TEST_F(CrashNotesTest, ANoteLastsUntilItIsRemoved) {
  crash_while_running();
  EXPECT_EQ(read().all().at("a"), (CrashNote{false, 4, false, "planted"}));
  EXPECT_TRUE(read("adapter").all().empty());
  ASSERT_TRUE(read().mark_reported("a"));
  EXPECT_EQ(read().all().at("a"), (CrashNote{false, 4, true, "planted"}));
  ASSERT_TRUE(read().remove("a"));
  EXPECT_TRUE(read().all().empty());
}

TEST_F(CrashNotesTest, AnEmptyNoteStillCountsAsACrash) {
  crash_while_running();
  std::filesystem::resize_file(data_ / "crashes" / "service.a", 0);
  EXPECT_EQ(read().all().at("a"), (CrashNote{false, UINT64_MAX, false, "an unknown cause"}));
}

TEST_F(CrashNotesTest, ADefinitionThatCrashedWhileLoadingIsNotLoadedAgain) {
  const auto load = [this] {
    const CrashNotes notes = read();
    return load_contained(&notes, "a", []() -> Result<void> { std::abort(); });
  };
  EXPECT_DEATH(EXPECT_TRUE(load()), "service 'a' crashed the node with SIGABRT");
  EXPECT_THAT(load().error().message, testing::HasSubstr("not loaded again"));
}

// A thread inherits current_suspect() from its creator.
TEST_F(CrashNotesTest, ALaterCrashOfAThreadThatTheLoadingStartedIsReportedAsSuch) {
  SuspectPtr inherited;
  const auto load = [this, &inherited] {
    const CrashNotes notes = read();
    return load_contained(&notes, "a", [&inherited]() -> Result<void> {
      inherited = current_suspect();
      return {};
    });
  };
  const auto crash_later = [&load, &inherited] {
    if (!load()) return;
    const RunningAs running{inherited};
    std::abort();
  };
  ASSERT_DEATH(crash_later(), "service 'a' crashed the node with SIGABRT");
  EXPECT_THAT(load().error().message, testing::HasSubstr("or a thread that the loading started"));
}

TEST_F(CrashNotesTest, AnExceptionWhileLoadingIsAnError) {
  const auto loaded =
      load_contained(nullptr, "a", []() -> Result<void> { throw std::runtime_error{"planted"}; });
  EXPECT_THAT(loaded.error().message, testing::HasSubstr("threw an exception: planted"));
}

}  // namespace
}  // namespace mainstay::sys
