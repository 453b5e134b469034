#include "runtime/sys/crash_dump.hpp"

#include <array>
#include <atomic>
#include <csignal>
#include <cstring>
#include <mutex>

#include <execinfo.h>
#include <fcntl.h>
#include <unistd.h>

#include "runtime/sys/crash_blame.hpp"
#include "runtime/sys/map_fault.hpp"

namespace mainstay::sys {

namespace {

constexpr std::array fatal_signals{SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
constexpr unsigned dump_seconds_max = 5;  // A hanging disk must not keep the crashed process alive.

// Prints the signal and a backtrace. Without them, the log of a crashed node would just end, as if
// the node were hanging.
void log_crash(int signal) {
  for (const char* piece : {"the process crashed with SIG", sigabbrev_np(signal), ". Backtrace:\n"})
    write_when_dying(STDERR_FILENO, piece);
  std::array<void*, 16> frames{};
  const int depth = backtrace(frames.data(), static_cast<int>(frames.size()));
  backtrace_symbols_fd(frames.data(), depth, STDERR_FILENO);
}

}  // namespace

// The signal handler runs this code, so it must not allocate or lock.
class CrashHandler {
 public:
  static void install() {
    static std::once_flag once;
    std::call_once(once, [] {
      // The first call loads the unwinder, which a signal handler must not do.
      void* frame = nullptr;
      backtrace(&frame, 1);
      struct sigaction action {};
      action.sa_sigaction = on_fatal;
      action.sa_flags = SA_SIGINFO | SA_ONSTACK;
      sigfillset(&action.sa_mask);
      for (std::size_t i = 0; i < fatal_signals.size(); ++i)
        sigaction(fatal_signals[i], &action, &previous_handlers[i]);
    });
  }

  static bool add(const CrashDump* dump) {
    for (auto& slot : dumps) {
      const CrashDump* none = nullptr;
      if (slot.compare_exchange_strong(none, dump)) return true;
    }
    return false;
  }

  static void remove(const CrashDump* dump) {
    for (auto& slot : dumps) {
      const CrashDump* expected = dump;
      if (slot.compare_exchange_strong(expected, nullptr)) return;
    }
  }

 private:
  static void on_fatal(int signal, siginfo_t* info, void*) {
    // If a second thread crashes meanwhile, it blocks here until the process ends.
    if (entered.test_and_set()) {
      for (;;) pause();
    }
    alarm(dump_seconds_max);
    // A read error in a memory-mapped data file ends the process here. Otherwise, the blame
    // functions record which service or adapter has crashed, if any (crash_blame.hpp).
    end_if_map_fault(*info);
    blame_thread(*info);
    for (const auto& slot : dumps)
      if (const CrashDump* dump = slot.load()) dump->dump();
    blame_library(*info);
    if (signal != SIGABRT) log_crash(signal);  // Callers of abort() print their own reason.
    // The signal is delivered again when this handler returns, and the previous handler then
    // receives it.
    for (std::size_t i = 0; i < fatal_signals.size(); ++i)
      sigaction(fatal_signals[i], &previous_handlers[i], nullptr);
    raise(signal);
  }

  static inline std::array<std::atomic<const CrashDump*>, crash_dumps_max> dumps{};
  static inline std::array<struct sigaction, fatal_signals.size()> previous_handlers{};
  static inline std::atomic_flag entered;
};

CrashDump::CrashDump(const Path& path, Write write, void* what)
    : path_{path.string()}, write_{write}, what_{what} {
  CrashHandler::install();
  CrashHandler::add(this);
}

void handle_crashes() {
  CrashHandler::install();
}

CrashDump::~CrashDump() {
  CrashHandler::remove(this);
}

void CrashDump::dump() const {
  const int descriptor = open(path_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (descriptor < 0) return;
  if (write_(what_, descriptor))
    fsync(descriptor);
  else
    unlink(path_.c_str());
  close(descriptor);
}

void write_when_dying(int descriptor, std::string_view piece) {
  while (!piece.empty()) {
    const ssize_t written = ::write(descriptor, piece.data(), piece.size());
    if (written <= 0) return;
    piece.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace mainstay::sys
