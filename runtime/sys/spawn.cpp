#include "runtime/sys/spawn.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>

#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

namespace {

// A memory limit would break sanitized programs, which reserve terabytes for their shadow memory.
#ifdef MAINSTAY_SANITIZED
constexpr bool can_limit_memory = false;
#else
constexpr bool can_limit_memory = true;
#endif

// The data that the child needs before exec. After vfork(), the child shares this process's memory
// and must not allocate.
struct Launch {
  const SpawnOptions& options;
  char* const* arguments;
  char* const* environment;
  int descriptors_max;
  ::pid_t parent;
  // The errno value of a failed start. The child sets it, and the parent reads it.
  volatile int error = 0;
};

// The parent's handlers must not run in the child, which shares its memory. An ignored signal
// normally stays ignored, as `nohup` expects.
void reset_signal_handlers(bool keeps_ignored) {
  for (int number = 1; number < NSIG; ++number) {
    struct sigaction current {};
    const bool is_ignored =
        ::sigaction(number, nullptr, &current) == 0 && current.sa_handler == SIG_IGN;
    if (!is_ignored || !keeps_ignored) ::signal(number, SIG_DFL);
  }
}

// If the process runs as root with the node's user as its effective user, the child must not be
// able to become root again. Raw system calls are used because the C library's wrappers would also
// change the parent's threads.
bool keep_only_effective_user() {
  const ::uid_t user = ::geteuid();
  const ::gid_t group = ::getegid();
  return user == ::getuid() || (::syscall(SYS_setresgid, group, group, group) == 0 &&
                                ::syscall(SYS_setresuid, user, user, user) == 0);
}

// Gives the child its own process group, and makes the kernel kill it when the parent thread ends.
// Returns false if the parent has already ended. Call this after changing the user, because that
// change clears the parent-death signal.
bool tie_to_parent(::pid_t parent) {
  // The child gets a process group rather than a session, because the scheduler would give a
  // separate session as much processor time as all of the caller's processes together.
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  // This is the error to report if the parent ended before the parent-death signal was set.
  errno = ESRCH;
  return ::getppid() == parent;
}

bool replace_descriptors(const Launch& launch) {
  // The descriptors are first duplicated to higher numbers, so that the dup2() calls below cannot
  // overwrite them.
  const bool has_channel = launch.options.channel >= 0;
  const int output = ::fcntl(launch.options.output, F_DUPFD, child_channel_descriptor + 1);
  const int channel =
      has_channel ? ::fcntl(launch.options.channel, F_DUPFD, child_channel_descriptor + 1) : -1;
  if (::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO) < 0) return false;
  if (::dup2(output, STDOUT_FILENO) < 0 || ::dup2(output, STDERR_FILENO) < 0) return false;
  if (has_channel && ::dup2(channel, child_channel_descriptor) < 0) return false;
  const int first_unused = (has_channel ? child_channel_descriptor : STDERR_FILENO) + 1;
  if (::close_range(static_cast<unsigned>(first_unused), ~0U, 0) != 0)
    for (int file = first_unused; file < launch.descriptors_max; ++file) ::close(file);
  return true;
}

// Passes the channel to a child that shares this process's other descriptors. The channel may
// already have the number that the child expects, and then only must stay open across exec.
bool add_channel(int channel) {
  return ::dup2(channel, child_channel_descriptor) >= 0 &&
         ::fcntl(child_channel_descriptor, F_SETFD, 0) == 0;
}

// Applies the options to the child process before exec. Returns false with errno set if a step
// fails.
bool prepare_child(const Launch& launch) {
  const SpawnOptions& options = launch.options;
  reset_signal_handlers(!options.is_user_program);
  if (options.is_user_program && !keep_only_effective_user()) return false;
  if (options.is_tied_to_thread && !tie_to_parent(launch.parent)) return false;
  if (options.network_namespace >= 0 && ::setns(options.network_namespace, CLONE_NEWNET) != 0)
    return false;
  if (options.output >= 0 && !replace_descriptors(launch)) return false;
  if (options.output < 0 && options.channel >= 0 && !add_channel(options.channel)) return false;
  if (options.directory && ::chdir(options.directory->c_str()) != 0) return false;
  if (options.memory_bytes && can_limit_memory) {
    const ::rlimit memory{*options.memory_bytes, *options.memory_bytes};
    ::setrlimit(RLIMIT_DATA, &memory);
  }
  // A parent that waits for signals has blocked them, and the program would inherit that.
  ::sigset_t none;
  sigemptyset(&none);
  return ::sigprocmask(SIG_SETMASK, &none, nullptr) == 0;
}

[[noreturn, gnu::noinline]] void become_child(Launch& launch) {
  const auto execute = launch.options.is_user_program ? ::execvpe : ::execve;
  if (prepare_child(launch)) execute(launch.arguments[0], launch.arguments, launch.environment);
  launch.error = errno;
  ::_exit(127);
}

// Uses vfork(). posix_spawn() can set neither the memory limit nor the parent-death signal, and
// fork() would stall the node while it copies the page tables. Valgrind and the thread sanitizer
// replace vfork() with fork(). A child that fails to start then only exits with 127.
[[gnu::noinline]] ::pid_t launch_child(Launch& launch) {
  ::sigset_t all, before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const ::pid_t id = ::vfork();  // NOLINT(bugprone-unsafe-functions)
  if (id == 0) become_child(launch);
  if (id < 0) launch.error = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return id;
}

}  // namespace

Result<int> spawn(SpawnOptions options) {
  const std::vector<char*> arguments = c_strings(options.words);
  const std::vector<char*> variables =
      options.environment ? c_strings(*options.environment) : std::vector<char*>{};
  Launch launch{options, arguments.data(), options.environment ? variables.data() : environ,
                std::min(::getdtablesize(), 1 << 20), ::getpid()};
  const ::pid_t id = launch_child(launch);
  if (launch.error == 0) return id;
  if (id > 0) static_cast<void>(wait_for_exit(id));
  return Failure{system_error("run", options.words[0], launch.error)};
}

Result<int> wait_for_exit(int process_id) {
  int status = 0;
  while (::waitpid(process_id, &status, 0) < 0)
    if (errno != EINTR)
      return Failure{system_error("wait for process", std::to_string(process_id), errno)};
  return exit_code_in(status);
}

int exit_code_in(int wait_status) {
  return WIFEXITED(wait_status) ? WEXITSTATUS(wait_status) : -WTERMSIG(wait_status);
}

std::vector<char*> c_strings(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1);
  std::ranges::transform(texts, pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

}  // namespace mainstay::sys
