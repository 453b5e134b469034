#include "runtime/base/log.hpp"

#include <algorithm>
#include <atomic>
#include <cstdio>

#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>
#include <boost/json/value.hpp>
#include <poll.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/journal.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay {

namespace {

constexpr const char* text_pattern = "%Y-%m-%dT%H:%M:%S.%eZ %^%-5l%$ %v";
constexpr const char* json_pattern = R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l",%v})";

// start_logging() sets this once, before other threads exist. It is read-only afterwards.
bool json_lines = false;

spdlog::level::level_enum level_of(LogLevel level) {
  switch (level) {
    case LogLevel::debug:
      return spdlog::level::debug;
    case LogLevel::info:
      return spdlog::level::info;
    case LogLevel::warn:
      return spdlog::level::warn;
    case LogLevel::error:
      return spdlog::level::err;
  }
  return spdlog::level::info;
}

using StandardError = spdlog::sinks::stderr_color_sink_mt;

// A sink that drops and counts lines while standard error is not writable. The process that reads
// standard error may stop reading, and some threads that log must never block.
class UnwaitingSink final : public StandardError {
 public:
  void log(const spdlog::details::log_msg& line) override {
    pollfd out{::fileno(stderr), POLLOUT, 0};
    if (::poll(&out, 1, 0) == 0) {
      ++lost_;
      return;
    }
    if (const std::uint64_t lost = lost_.exchange(0))
      log_warn("log", "log lines were dropped because the log output was blocked (count: {})",
               lost);
    StandardError::log(line);
  }

 private:
  std::atomic<std::uint64_t> lost_ = 0;
};

// Starts each line with its level, so that `journalctl -p warning` finds it.
class JournalFormatter final : public spdlog::formatter {
 public:
  explicit JournalFormatter(const char* pattern)
      : pattern_{pattern}, plain_{pattern, spdlog::pattern_time_type::utc} {}

  void format(const spdlog::details::log_msg& line, spdlog::memory_buf_t& out) override {
    spdlog::memory_buf_t text;
    plain_.format(line, text);
    LogLevel level = LogLevel::error;
    for (const LogLevel each : {LogLevel::debug, LogLevel::info, LogLevel::warn})
      if (level_of(each) == line.level) level = each;
    const std::string lines = with_journal_level(level, {text.data(), text.size()});
    out.append(lines.data(), lines.data() + lines.size());
  }

  std::unique_ptr<spdlog::formatter> clone() const override {
    return std::make_unique<JournalFormatter>(pattern_);
  }

 private:
  const char* pattern_;
  spdlog::pattern_formatter plain_;
};

spdlog::logger& logger() {
  static const std::shared_ptr<spdlog::logger> instance = [] {
    auto made = std::make_shared<spdlog::logger>("mainstay", std::make_shared<UnwaitingSink>());
    made->set_pattern(text_pattern, spdlog::pattern_time_type::utc);
    return made;
  }();
  return *instance;
}

std::string quoted(std::string_view text) {
  return boost::json::serialize(boost::json::value(boost::json::string(well_formed(text))));
}

// A line may quote foreign text, such as a worker's output. Its control characters could steer the
// reader's terminal, so they are shown as \xNN. Tabs and line breaks stay.
std::string with_visible_controls(std::string_view text) {
  std::string shown;
  for (std::size_t at = 0; at < text.size();) {
    const CodePoint point = code_point_at(text, at);
    const std::string_view part = text.substr(at, std::max<std::size_t>(point.bytes, 1));
    at += part.size();
    if (point.bytes != 0 && (!point.is_control() || part == "\t" || part == "\n"))
      shown += part;
    else
      for (const char byte : part)
        shown += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
  }
  return shown;
}

}  // namespace

void start_logging(const LogOptions& options) {
  json_lines = options.json;
  logger().set_level(level_of(options.level));
  const char* pattern = json_lines ? json_pattern : text_pattern;
  const bool journal = stderr_is_journal();
  detail::fatal_line_prefix = journal ? "<3>" : "";
  if (journal)
    logger().set_formatter(std::make_unique<JournalFormatter>(pattern));
  else
    logger().set_pattern(pattern, spdlog::pattern_time_type::utc);
}

bool log_enabled(LogLevel level) {
  return logger().should_log(level_of(level));
}

void log_line(LogLevel level, std::string_view component, std::string_view text) {
  if (json_lines)
    logger().log(level_of(level), R"("component":{},"message":{})", quoted(component),
                 quoted(text));
  else
    logger().log(level_of(level), "{:<10} {}", component, with_visible_controls(text));
}

}  // namespace mainstay
