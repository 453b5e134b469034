#include "runtime/sys/child_process.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/spawn.hpp"

namespace mainstay::sys {

namespace {

constexpr std::size_t output_line_bytes_max = 2'000;

Failure closed_by_child() {
  return fail(Errc::unavailable, "the process has closed its connection");
}

// Returns the directories of the child's PATH. These are the directories of this process's PATH,
// and the directory of the Python that a release archive bundles for hosts that have none.
//
// The bundled Python normally comes last. If the archive also bundles glibc, it comes before the
// system directories instead, because their Python may be too old. Directories that the
// administrator put before the system directories still take precedence.
std::vector<std::string> directories_for_children() {
  const char* path = std::getenv("PATH");
  std::istringstream parts{path != nullptr ? path : "/usr/bin:/bin"};
  std::vector<std::string> directories;
  for (std::string part; std::getline(parts, part, ':');) directories.push_back(part);
  std::error_code error;
  // An installed release has the layout <root>/releases/<version>/<program>. The bundled Python is
  // in <root>/python/bin/.
  const Path release = std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  const Path included = release.parent_path().parent_path() / "python/bin";
  if (release.parent_path().filename() != "releases" || !std::filesystem::exists(included, error))
    return directories;
  constexpr std::array<std::string_view, 6> of_system{
      "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"};
  const bool has_glibc = std::filesystem::exists(release / "glibc", error);
  directories.insert(
      has_glibc ? std::ranges::find_first_of(directories, of_system) : directories.end(),
      included.string());
  return directories;
}

// Finds python3 in the child's PATH, because execvpe() would search this process's PATH instead.
std::string python_in(const std::vector<std::string>& directories) {
  for (const std::string& directory : directories)
    if (std::string program = directory + "/python3"; ::access(program.c_str(), X_OK) == 0)
      return program;
  return "python3";
}

}  // namespace

Result<std::unique_ptr<ChildProcess>> ChildProcess::start(Options options) {
  const std::vector<std::string> directories = directories_for_children();
  if (options.words[0] == "python3") options.words[0] = python_in(directories);
  std::vector<std::string> variables{fmt::format("PATH={}", fmt::join(directories, ":")),
                                     "LANG=C.UTF-8", "PYTHONDONTWRITEBYTECODE=1"};
  if (const char* zone = std::getenv("TZ")) variables.push_back(fmt::format("TZ={}", zone));
  auto child = std::make_unique<ChildProcess>();
  child->on_output_ = std::move(options.on_output);
  std::array<int, 2> sockets{-1, -1}, pipe{-1, -1};
  const bool has_files =
      ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) == 0 &&
      ::pipe2(pipe.data(), O_CLOEXEC) == 0 && ::fcntl(pipe[0], F_SETFL, O_NONBLOCK) == 0;
  const int error = errno;
  child->socket_ = sockets[0];
  child->output_ = pipe[0];
  const Result<int> id = has_files ? spawn({.words = std::move(options.words),
                                            .environment = std::move(variables),
                                            .directory = std::move(options.directory),
                                            .output = pipe[1],
                                            .channel = sockets[1],
                                            .memory_bytes = options.memory_bytes,
                                            .is_tied_to_thread = true,
                                            .is_user_program = true})
                                   : Failure{system_error("run", options.words[0], error)};
  ::close(sockets[1]);
  ::close(pipe[1]);
  if (!id) return Failure{id.error()};
  child->id_ = *id;
  // If the host runs out of memory, the kernel should end the child rather than this process.
  if (auto score = File::open(fmt::format("/proc/{}/oom_score_adj", child->id_), File::Mode::write))
    static_cast<void>(score->write_at(0, "1000"));
  return child;
}

ChildProcess::~ChildProcess() {
  stop();
  ::close(socket_);
  ::close(output_);
}

std::string ChildProcess::stop(Millis grace) {
  if (id_ == 0) return "is not running";
  // WNOWAIT keeps the child a zombie until its group is killed, so that its process id cannot be
  // reused.
  ::siginfo_t end{};
  // Returns true while the child has not been reaped. `end.si_pid` becomes nonzero once it has
  // exited.
  const auto is_child = [this, &end] {
    return ::waitid(P_PID, static_cast<::id_t>(id_), &end, WEXITED | WNOHANG | WNOWAIT) == 0;
  };
  const MonotonicTime deadline = monotonic_now() + grace;
  while (is_child() && end.si_pid == 0 && monotonic_now() < deadline)
    if (!read_output()) ::poll(nullptr, 0, 1);
  int exit_code = 0;
  if (is_child()) {
    ::kill(-id_, SIGKILL);
    ::kill(id_, SIGKILL);
    exit_code = wait_for_exit(id_).value_or(0);
    // If this process is PID 1 of a container, it has just inherited the child's own children and
    // must reap them.
    while (::waitpid(-id_, nullptr, 0) > 0 || errno == EINTR) {
    }
  }
  id_ = 0;
  // Read the remaining output, but only a limited amount.
  for (int pieces = 0; pieces < 16 && read_output();) ++pieces;
  if (exit_code >= 0) return fmt::format("exited with code {}", exit_code);
  const char* name = ::sigabbrev_np(-exit_code);
  return name ? fmt::format("was ended by SIG{}", name) : "was ended by a signal";
}

bool ChildProcess::read_output() {
  std::array<char, 8'192> piece;
  const ::ssize_t size = ::read(output_, piece.data(), piece.size());
  if (size < 0) return false;
  if (size == 0) ::close(std::exchange(output_, -1));
  const std::string_view text{piece.data(), static_cast<std::size_t>(size)};
  // At the end of the output, an added line end completes the last line.
  for (const char c : size == 0 ? "\n" : text) {
    if (c != '\n') {
      if (partial_output_.size() < output_line_bytes_max) partial_output_ += c;
    } else if (!partial_output_.empty()) {
      last_output_ = std::exchange(partial_output_, {});
      on_output_(last_output_);
    }
  }
  return size != 0;
}

Result<void> ChildProcess::wait(short events, MonotonicTime deadline) {
  for (;;) {
    const Millis left = std::max(std::chrono::ceil<Millis>(deadline - monotonic_now()), Millis{0});
    std::array<::pollfd, 2> files{{{socket_, events, 0}, {output_, POLLIN, 0}}};
    ::poll(files.data(), files.size(), static_cast<int>(left.count()));
    if (files[1].revents != 0) read_output();
    if (files[0].revents != 0) return {};
    if (left == Millis{0}) return fail(Errc::deadline_exceeded, "the process did not respond");
  }
}

Result<void> ChildProcess::send(std::string line, MonotonicTime deadline) {
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const ::ssize_t size = ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (size >= 0)
      rest.remove_prefix(static_cast<std::size_t>(size));
    else if (errno == EAGAIN || errno == EINTR)
      TRY(wait(POLLOUT, deadline));
    else
      return closed_by_child();
  }
  return {};
}

Result<std::string> ChildProcess::receive(std::size_t bytes_max, MonotonicTime deadline) {
  std::array<char, 32'768> piece;
  std::size_t end = received_.find('\n');
  while (end == std::string::npos) {
    const std::size_t known = received_.size();
    if (known > bytes_max) return fail(Errc::too_large, "the process sent too much");
    TRY(wait(POLLIN, deadline));
    const ::ssize_t size = ::recv(socket_, piece.data(), piece.size(), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
    if (size <= 0) return closed_by_child();
    received_.append(piece.data(), static_cast<std::size_t>(size));
    end = received_.find('\n', known);
  }
  std::string line = received_.substr(0, end);
  received_.erase(0, end + 1);
  return line;
}

}  // namespace mainstay::sys
