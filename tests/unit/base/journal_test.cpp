#include "runtime/base/journal.hpp"

#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

namespace mainstay {
namespace {

// Logs two lines and returns the output. JOURNAL_STREAM identifies standard error if `names_stderr`
// is true, and another file otherwise.
std::string logged_with_journal_stream(bool names_stderr) {
  testing::internal::CaptureStderr();
  struct ::stat status {};
  ::fstat(STDERR_FILENO, &status);
  const auto inode = status.st_ino + (names_stderr ? 0 : 1);
  ::setenv("JOURNAL_STREAM", fmt::format("{}:{}", status.st_dev, inode).c_str(), 1);
  start_logging({});
  log_info("test", "calm");
  log_warn("test", "first\nsecond");
  print_to_stderr(LogLevel::error, "fatal\n");
  ::unsetenv("JOURNAL_STREAM");
  start_logging({});
  return testing::internal::GetCapturedStderr();
}

TEST(Journal, EveryLineCarriesItsLevel) {
  EXPECT_THAT(logged_with_journal_stream(true),
              testing::MatchesRegex("<6>[^\n]*calm\n<4>[^\n]*first\n<4>second\n<3>fatal\n"));
}

TEST(Journal, AnInheritedVariableChangesNothing) {
  EXPECT_THAT(logged_with_journal_stream(false),
              testing::MatchesRegex("[^<]*calm\n[^<]*first\nsecond\nfatal\n"));
}

}  // namespace
}  // namespace mainstay
