// A build of mainstayd for tests. Environment variables let a test simulate differences between
// hosts, and shorten waits of days to seconds:
//
//   LAB_RETENTION_WINDOW_MS  How long operation IDs and the change history are kept. Use the same
//                            value on every node.
//   LAB_CLOCK_AHEAD_MS       How far this host's wall clock is ahead.
//   LAB_RELEASE              The release that the daemon reports.
//   LAB_LEAK_MIB_S           How many MiB of memory the daemon leaks per second.
//   LAB_HANG_SPEEDUP         Makes the daemon hang at startup, and divides the time until its
//                            startup deadline by this factor.
//
// planted.cpp defines more variables.
#include "runtime/daemon/daemon.hpp"

#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <unistd.h>

#include "runtime/base/config/command_line.hpp"
#include "runtime/base/log.hpp"
#include "runtime/daemon/signals.hpp"

namespace {

using namespace mainstay;

class WrongClock final : public sys::Clock {
 public:
  explicit WrongClock(Millis ahead) : ahead_{ahead} {}
  MonotonicTime monotonic() const override { return sys::system_clock().monotonic(); }
  WallTime wall() const override { return sys::system_clock().wall() + ahead_; }

 private:
  const Millis ahead_;
};

void leak(const std::stop_token& ended, std::size_t bytes) {
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable_any never;
  for (std::vector<std::string> taken; !ended.stop_requested();) {
    taken.emplace_back(bytes, 'x');
    never.wait_for(lock, ended, std::chrono::seconds{1}, [] { return false; });
  }
}

// During an upgrade, the launching process sets an alarm to limit the trial start of a release.
// This function shortens that alarm and hangs. Without an alarm, it hangs forever.
[[noreturn]] void hang(unsigned long speedup) {
  const unsigned long seconds_left = ::alarm(0);
  ::alarm(static_cast<unsigned>((seconds_left + speedup - 1) / speedup));
  while (true) ::pause();
}

std::string variable(const char* name, const std::string& otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : otherwise;
}

}  // namespace

int main(int argc, char** argv) {
  const auto invocation =
      config::parse_command_line(std::vector<std::string>(argv + 1, argv + argc),
                                 config::process_environment(), MAINSTAY_VERSION);
  if (!invocation.run) {
    std::fputs(invocation.output.c_str(), stderr);
    return invocation.exit_code;
  }
  if (invocation.check) return 0;
  const WrongClock clock{Millis{std::stoll(variable("LAB_CLOCK_AHEAD_MS", "0"))}};
  daemon::Surroundings around;
  around.release = variable("LAB_RELEASE", MAINSTAY_VERSION);
  around.clock = &clock;
  around.retention_window_ms =
      std::stoull(variable("LAB_RETENTION_WINDOW_MS", std::to_string(limits::retention_window_ms)));
  if (invocation.rehearse) return daemon::rehearse(invocation.loaded.config, around);
  if (const auto speedup = std::stoul(variable("LAB_HANG_SPEEDUP", "0")); speedup != 0)
    hang(speedup);
  daemon::take_signals();
  start_logging({});
  std::jthread leaking;
  if (const auto mib = std::stoull(variable("LAB_LEAK_MIB_S", "0")); mib != 0)
    leaking = std::jthread{leak, mib << 20};
  return daemon::run(invocation.loaded.config, around);
}
