#include "runtime/sys/program.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/spawn.hpp"

namespace mainstay::sys {

namespace {

constexpr Millis go_on_every{100};

// Reads until the other end of the pipe is closed. Returns false if the deadline `end` passes
// first, or if `go_on` returns false.
bool read_all(int from, MonotonicTime end, const std::function<bool()>& go_on,
              std::size_t output_max, std::string& output) {
  std::array<char, 4096> piece{};
  for (;;) {
    const auto left = std::chrono::duration_cast<Millis>(end - system_clock().monotonic());
    pollfd ready{from, POLLIN, 0};
    if (left <= Millis{0} || (go_on && !go_on())) return false;
    if (::poll(&ready, 1, static_cast<int>(std::min(left, go_on_every).count())) <= 0) continue;
    const ::ssize_t got = ::read(from, piece.data(), piece.size());
    if (got <= 0) return true;
    output.append(piece.data(),
                  std::min(static_cast<std::size_t>(got), output_max - output.size()));
  }
}

}  // namespace

Result<Ran> run_program(std::vector<std::string> words, Millis most,
                        const std::function<bool()>& go_on, std::size_t output_bytes_max) {
  const MonotonicTime end = system_clock().monotonic() + most;
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return Failure{system_error("run", words[0], errno)};
  const Result<int> id = spawn({.words = words, .output = pipe[1]});
  ::close(pipe[1]);
  Ran ran;
  const bool in_time = id && read_all(pipe[0], end, go_on, output_bytes_max, ran.output);
  ::close(pipe[0]);
  if (!id) return Failure{id.error()};
  if (!in_time) ::kill(*id, SIGKILL);
  ran.exit_code = wait_for_exit(*id).value_or(0);
  if (!in_time)
    return fail(Errc::deadline_exceeded,
                words[0] + " did not finish within " + std::to_string(most.count()) + " ms");
  return ran;
}

void end_with_parent() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
}

Error become_program(std::vector<std::string> words) {
  const std::vector<char*> arguments = c_strings(words);
  // Mark all other descriptors as close-on-exec. Before Linux 5.11, that needs a loop.
  if (::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) != 0)
    for (int file = std::min(::getdtablesize(), 1 << 20); file > STDERR_FILENO; --file)
      ::fcntl(file, F_SETFD, FD_CLOEXEC);
  // execvp() is used only if PATH must be searched, because it would run a corrupted executable as
  // a shell script.
  const auto execute = words[0].find('/') == std::string::npos ? ::execvp : ::execv;
  execute(words[0].c_str(), arguments.data());
  return system_error("start", words[0], errno);
}

void end_after(Millis time) {
  ::alarm(static_cast<unsigned>(time.count() / 1000));
}

}  // namespace mainstay::sys
