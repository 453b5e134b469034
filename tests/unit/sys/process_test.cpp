#include "runtime/sys/process.hpp"

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace mainstay::sys {
namespace {

class ProcessTest : public ::testing::Test {
 protected:
  ProcessTest() : output_{std::filesystem::path{::testing::TempDir()} / "mainstay-process-test"} {
    std::filesystem::remove(output_);
  }
  ~ProcessTest() override { std::filesystem::remove(output_); }

  Process start(const std::string& script) const {
    auto process =
        Process::start({{"/bin/sh", "-c", script}, {{"GREETING", "hello"}}, output_.string()});
    EXPECT_TRUE(process);
    return *std::move(process);
  }

  const std::filesystem::path output_;
};

TEST_F(ProcessTest, TellsItsExitCodeAndKeepsItsOutput) {
  Process process = start("echo $GREETING; exit 7");
  EXPECT_EQ(process.wait(Millis{10'000}), 7);
  std::ifstream file{output_};
  EXPECT_EQ((std::string{std::istreambuf_iterator<char>{file}, {}}), "hello\n");
}

// Inherited MAINSTAY_* variables could point a test node at the data directory of a real node.
TEST_F(ProcessTest, OptionsOfANodeDoNotComeFromOutside) {
  ::setenv("MAINSTAY_DATA_DIRECTORY", "/var/lib/mainstay", 1);
  Process process = start("echo \"<$MAINSTAY_DATA_DIRECTORY>\"");
  ::unsetenv("MAINSTAY_DATA_DIRECTORY");
  EXPECT_EQ(process.wait(Millis{10'000}), 0);
  std::ifstream file{output_};
  EXPECT_EQ((std::string{std::istreambuf_iterator<char>{file}, {}}), "<>\n");
}

TEST_F(ProcessTest, IsStoppedAndGoesOn) {
  Process process = start("while :; do :; done");
  EXPECT_TRUE(process.freeze());
  process.signal(SIGCONT);
  EXPECT_FALSE(process.ended());
  process.kill();
  EXPECT_EQ(process.ended(), -SIGKILL);
}

TEST_F(ProcessTest, AMissingProgramIsAnError) {
  auto process = Process::start({{"/nowhere/at/all"}, {}, output_.string()});
  ASSERT_FALSE(process);
  EXPECT_EQ(process.error().message, "cannot run '/nowhere/at/all': No such file or directory");
}

}  // namespace
}  // namespace mainstay::sys
