// Writes a file when the process crashes with SIGSEGV, SIGBUS, SIGFPE, SIGILL or SIGABRT. A failed
// ASSERT and an uncaught exception both raise SIGABRT. After the file is written, the process dies
// from the original signal.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Registers a dump for as long as the object lives. Any thread may create or destroy it. At most
// `crash_dumps_max` dumps can be registered at once, and a crash does not write any further ones.
class CrashDump {
 public:
  // Writes the dump to an open file. It runs in the signal handler of the crashed thread while
  // other threads continue, so it must not allocate or lock. Returning false discards the file.
  using Write = bool (*)(void* what, int descriptor);

  // `what` is passed to `write` and must outlive this object. An existing file at `path` is
  // replaced.
  CrashDump(const Path& path, Write write, void* what);
  ~CrashDump();
  CrashDump(const CrashDump&) = delete;
  CrashDump& operator=(const CrashDump&) = delete;

  // Writes the dump immediately. Use it when the process ends without a signal.
  void dump() const;

 private:
  const std::string path_;
  const Write write_;
  void* const what_;
};

inline constexpr std::size_t crash_dumps_max = 16;

// Writes as much of `piece` as possible and ignores errors. It is safe in a signal handler, and is
// meant for Write functions.
void write_when_dying(int descriptor, std::string_view piece);

}  // namespace mainstay::sys
