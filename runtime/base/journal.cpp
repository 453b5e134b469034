#include "runtime/base/journal.hpp"

#include <cstdio>
#include <cstdlib>

#include <sys/stat.h>

namespace mainstay {

namespace {

// The numbers are syslog priorities.
std::string_view journal_prefix(LogLevel level) {
  switch (level) {
    case LogLevel::debug:
      return "<7>";
    case LogLevel::info:
      return "<6>";
    case LogLevel::warn:
      return "<4>";
    case LogLevel::error:
      return "<3>";
  }
  return "<6>";
}

}  // namespace

bool stderr_is_journal() {
  // systemd sets this variable to "DEVICE:INODE" of the stream that leads to the journal.
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct ::stat status {};
  return stream != nullptr && ::fstat(::fileno(stderr), &status) == 0 &&
         fmt::format("{}:{}", status.st_dev, status.st_ino) == stream;
}

std::string with_journal_level(LogLevel level, std::string_view text) {
  std::string lines;
  for (const char c : text) {
    if (lines.empty() || lines.back() == '\n') lines += journal_prefix(level);
    lines += c;
  }
  return lines;
}

void print_to_stderr(LogLevel level, std::string_view text) {
  const std::string lines =
      stderr_is_journal() ? with_journal_level(level, text) : std::string{text};
  std::fputs(lines.c_str(), stderr);
}

}  // namespace mainstay
