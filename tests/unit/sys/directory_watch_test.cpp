#include "runtime/sys/directory_watch.hpp"

#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

class DirectoryWatchTest : public ::testing::Test {
 protected:
  DirectoryWatchTest() {
    std::string pattern = (std::filesystem::temp_directory_path() / "mainstay-sys-XXXXXX").string();
    root_ = ::mkdtemp(pattern.data());
    std::filesystem::create_directory(root_ / "in");
  }
  ~DirectoryWatchTest() override { std::filesystem::remove_all(root_); }

  void write(const char* name) const { std::ofstream{root_ / "in" / name} << "x"; }
  // Returns whether the watch has a pending event for the file "wanted", without waiting.
  bool has_event(const DirectoryWatch& watch) const {
    return watch.wait([](std::string_view name) { return name == "wanted"; }, Millis{0});
  }

  Path root_;
};

TEST_F(DirectoryWatchTest, TellsOfFilesThatAreWholeUnderAWantedName) {
  DirectoryWatch watch;
  ASSERT_TRUE(watch.watch(root_ / "in"));
  std::ofstream open{root_ / "in/wanted"};
  write("other");
  EXPECT_FALSE(has_event(watch)) << "nobody has closed it";
  open.close();
  EXPECT_TRUE(has_event(watch));
  EXPECT_FALSE(has_event(watch)) << "once";
  std::filesystem::rename(root_ / "in/other", root_ / "in/wanted");
  EXPECT_TRUE(has_event(watch));
}

TEST_F(DirectoryWatchTest, ForgetsWhatWasBeforeAndFollowsThePath) {
  DirectoryWatch watch;
  ASSERT_TRUE(watch.watch(root_ / "in"));
  write("wanted");
  ASSERT_TRUE(watch.watch(root_ / "in"));
  EXPECT_FALSE(has_event(watch));
  std::filesystem::rename(root_ / "in", root_ / "away");
  EXPECT_EQ(watch.watch(root_ / "in").error().code, Errc::not_found);
  std::filesystem::create_directory(root_ / "in");
  ASSERT_TRUE(watch.watch(root_ / "in"));
  std::ofstream{root_ / "away/wanted"} << "x";
  EXPECT_FALSE(has_event(watch)) << "another directory now";
  write("wanted");
  EXPECT_TRUE(has_event(watch));
}

TEST_F(DirectoryWatchTest, LeavesNoDescriptorBehind) {
  const auto open = [] {
    const std::filesystem::directory_iterator all{"/proc/self/fd"};
    return std::distance(begin(all), end(all));
  };
  const auto before = open();
  for (int i = 0; i < 3; ++i) {
    DirectoryWatch watch;
    ASSERT_TRUE(watch.watch(root_));
    ASSERT_TRUE(watch.watch(root_ / "in"));
    EXPECT_EQ(open(), before + 1);
  }
  EXPECT_EQ(open(), before);
}

}  // namespace
}  // namespace mainstay::sys
