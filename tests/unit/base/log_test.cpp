#include "runtime/base/log.hpp"

#include <array>
#include <chrono>
#include <future>
#include <string>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay {
namespace {

// Starts logging with `options`, calls `lines`, and returns the output on standard error.
template <class Lines>
std::string logged(const LogOptions& options, Lines lines) {
  start_logging(options);
  testing::internal::CaptureStderr();
  lines();
  return testing::internal::GetCapturedStderr();
}

TEST(Log, ShowsLevelComponentAndText) {
  const std::string text = logged(
      {LogLevel::info, false}, [] { log_info("replica", "leads term {} with {} voters", 7, 3); });
  EXPECT_NE(text.find("replica"), std::string::npos) << text;
  EXPECT_NE(text.find("leads term 7 with 3 voters\n"), std::string::npos) << text;
}

TEST(Log, ShowsControlCharactersInsteadOfSendingThem) {
  const std::string text = logged({LogLevel::info, false}, [] {
    log_info("runner", "worker: {}", "\x1b[2J\r\xc2\x9b\xff\t件");
  });
  EXPECT_NE(text.find("worker: \\x1b[2J\\x0d\\xc2\\x9b\\xff\t件\n"), std::string::npos) << text;
}

TEST(Log, LeavesOutWhatIsBelowItsLevel) {
  const std::string text = logged({LogLevel::warn, false}, [] {
    EXPECT_FALSE(log_enabled(LogLevel::info));
    log_debug("test", "debug line");
    log_info("test", "info line");
    log_warn("test", "warn line");
    log_error("test", "error line");
  });
  EXPECT_EQ(text.find("debug line"), std::string::npos) << text;
  EXPECT_EQ(text.find("info line"), std::string::npos) << text;
  EXPECT_NE(text.find("warn line"), std::string::npos) << text;
  EXPECT_NE(text.find("error line"), std::string::npos) << text;
}

TEST(Log, AsJsonIsOneValidObjectALineWhateverTheTextHolds) {
  const std::string text = logged(
      {LogLevel::info, true}, [] { log_warn("http", "key '{}' is refused", "a\"b\\c\n{}\x01"); });
  ASSERT_EQ(text.find('\n'), text.size() - 1) << text;
  const auto line = boost::json::parse(text).as_object();
  EXPECT_EQ(line.at("component").as_string(), "http");
  EXPECT_EQ(line.at("message").as_string(), "key 'a\"b\\c\n{}\x01' is refused");
  EXPECT_EQ(line.at("level").as_string(), "warning");
  EXPECT_EQ(line.at("time").as_string().size(),
            std::string_view{"2026-01-31T12:34:56.789Z"}.size());
}

TEST(Log, WaitsForNobodyWhoReadsIt) {
  start_logging({LogLevel::info, false});
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
  const int before = ::dup(STDERR_FILENO);
  ::dup2(ends[1], STDERR_FILENO);
  auto lines = std::async(std::launch::async, [] {
    for (int i = 0; i < 10'000; ++i) log_info("test", "a line that nobody reads");
  });
  const bool waited = lines.wait_for(std::chrono::seconds{60}) != std::future_status::ready;
  std::string text(1 << 20, '\0');
  const auto read = [&text, &ends] { return ::read(ends[0], text.data(), text.size()); };
  EXPECT_GT(read(), 0);
  if (!waited) log_info("test", "the next one");
  ::dup2(before, STDERR_FILENO);
  ::close(ends[1]);
  text.resize(static_cast<std::size_t>(read()));
  for (const int end : {ends[0], before}) ::close(end);
  EXPECT_FALSE(waited);
  EXPECT_NE(text.find("log lines were dropped"), std::string::npos) << text;
  EXPECT_NE(text.find("the next one"), std::string::npos) << text;
}

TEST(Log, GoesBackFromJsonToText) {
  logged({LogLevel::info, true}, [] { log_info("test", "json"); });
  const std::string text = logged({LogLevel::info, false}, [] { log_info("test", "plain"); });
  EXPECT_NE(text.find("plain\n"), std::string::npos) << text;
  EXPECT_EQ(text.find('{'), std::string::npos) << text;
}

}  // namespace
}  // namespace mainstay
