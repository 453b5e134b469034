#include "runtime/sys/program.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <linux/close_range.h>
#include <poll.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::sys {

namespace {

constexpr std::size_t output_max = 64 * 1024;
constexpr Millis go_on_every{100};

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

// The settings for posix_spawn(). They clear the signal mask, because a process that waits for
// signals has blocked them, and the child would inherit that mask.
class SpawnSettings {
 public:
  explicit SpawnSettings(int output) {
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
    posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    posix_spawnattr_init(&attributes);
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  }
  ~SpawnSettings() {
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
  }
  SpawnSettings(const SpawnSettings&) = delete;
  SpawnSettings& operator=(const SpawnSettings&) = delete;

  posix_spawn_file_actions_t files{};
  posix_spawnattr_t attributes{};
};

// Reads until the other end of the pipe is closed. Returns false if the deadline `end` passes
// first, or if `go_on` returns false.
bool read_all(int from, MonotonicTime end, const std::function<bool()>& go_on,
              std::string& output) {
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
                        const std::function<bool()>& go_on) {
  const MonotonicTime end = system_clock().monotonic() + most;
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return Failure{system_error("run", words[0], errno)};
  const std::vector<char*> arguments = pointers_to(words);
  ::pid_t id = 0;
  const int error = [&] {
    const SpawnSettings settings{pipe[1]};
    return ::posix_spawn(&id, words[0].c_str(), &settings.files, &settings.attributes,
                         arguments.data(), environ);
  }();
  ::close(pipe[1]);
  Ran ran;
  const bool in_time = error == 0 && read_all(pipe[0], end, go_on, ran.output);
  ::close(pipe[0]);
  if (error != 0) return Failure{system_error("run", words[0], error)};
  if (!in_time) ::kill(id, SIGKILL);
  int status = 0;
  while (::waitpid(id, &status, 0) < 0 && errno == EINTR) {
  }
  if (!in_time)
    return fail(Errc::deadline_exceeded,
                words[0] + " did not finish within " + std::to_string(most.count()) + " ms");
  ran.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
  return ran;
}

void end_with_parent() {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
}

Error become_program(std::vector<std::string> words) {
  const std::vector<char*> arguments = pointers_to(words);
  // The flag needs Linux 5.11.
  if (::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC) != 0)
    for (int file = std::min(::getdtablesize(), 1 << 20); file > STDERR_FILENO; --file)
      ::fcntl(file, F_SETFD, FD_CLOEXEC);
  ::execv(words[0].c_str(), arguments.data());
  return system_error("start", words[0], errno);
}

void end_after(Millis time) {
  ::alarm(static_cast<unsigned>(time.count() / 1000));
}

}  // namespace mainstay::sys
