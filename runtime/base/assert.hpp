// Assertions that stay enabled in release builds. Use them only for programming errors, and return
// a Result<T> for external failures (disk, network, input). A failed assertion aborts the process,
// because continuing would put acknowledged records at risk.
#pragma once

#include <cstdio>
#include <cstdlib>

namespace mainstay::detail {

// The prefix of the message that a failed assertion prints. If standard error goes to the systemd
// journal, start_logging() sets the prefix to the journal's marker for errors.
inline const char* fatal_line_prefix = "";

[[noreturn]] inline void assert_failed(const char* expression, const char* file, int line,
                                       const char* why) {
  std::fprintf(stderr, "%s%s:%d: assertion failed: %s%s%s\n", fatal_line_prefix, file, line,
               expression, *why != '\0' ? ": " : "", why);
  std::fflush(stderr);
  std::abort();
}

}  // namespace mainstay::detail

#define ASSERT(condition) \
  ((condition) ? void() : ::mainstay::detail::assert_failed(#condition, __FILE__, __LINE__, ""))
#define ASSERT_MSG(condition, why) \
  ((condition) ? void() : ::mainstay::detail::assert_failed(#condition, __FILE__, __LINE__, why))
#define UNREACHABLE() ::mainstay::detail::assert_failed("unreachable", __FILE__, __LINE__, "")
