// The logging interface, which hides spdlog from the rest of the code. Each line describes one
// event and has a level, a component and a message. The functions are thread-safe, and drop a line
// instead of blocking if the output is full. Never log record values or secrets.
#pragma once

#include <string_view>

#include <fmt/format.h>

namespace mainstay {

enum class LogLevel { debug, info, warn, error };

struct LogOptions {
  LogLevel level = LogLevel::info;
  bool json = false;  // Writes one JSON object per line instead of plain text.
};

// Sets the level and the format. Call it once at startup, before other threads log. The default is
// plain text at the level info, on standard error.
void start_logging(const LogOptions& options);
bool log_enabled(LogLevel level);
void log_line(LogLevel level, std::string_view component, std::string_view text);

// These format a message and log it, for example:
//
//   log_info("replica", "leads term {} with {} voters", term, voters);
template <class... Args>
void log_at(LogLevel level, std::string_view component, fmt::format_string<Args...> format,
            Args&&... args) {
  if (log_enabled(level))
    log_line(level, component, fmt::format(format, std::forward<Args>(args)...));
}

template <class... Args>
void log_debug(std::string_view component, fmt::format_string<Args...> format, Args&&... args) {
  log_at(LogLevel::debug, component, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_info(std::string_view component, fmt::format_string<Args...> format, Args&&... args) {
  log_at(LogLevel::info, component, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_warn(std::string_view component, fmt::format_string<Args...> format, Args&&... args) {
  log_at(LogLevel::warn, component, format, std::forward<Args>(args)...);
}
template <class... Args>
void log_error(std::string_view component, fmt::format_string<Args...> format, Args&&... args) {
  log_at(LogLevel::error, component, format, std::forward<Args>(args)...);
}

}  // namespace mainstay
