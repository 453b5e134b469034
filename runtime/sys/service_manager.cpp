#include "runtime/sys/service_manager.hpp"

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

namespace {

constexpr int watch_pause_ms = 50;
// The background process that notifies systemd stays alive for this many pauses afterwards. systemd
// ignores a notification if the sender exits before systemd can identify it.
constexpr int linger_pauses = 200;

std::string notify_socket() {
  const char* name = std::getenv("NOTIFY_SOCKET");
  return name == nullptr ? "" : name;
}

// Returns the sockets that listen on `port`, or on any port if it is 0. Each has the form
// "socket:[<inode>]", like the link targets in /proc/PID/fd.
std::set<std::string> listening_sockets(std::uint16_t port) {
  std::set<std::string> sockets;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream lines{table};
    for (std::string line; std::getline(lines, line);) {
      std::istringstream fields{line};
      // The columns are: number, local address, remote address, state, five others, and inode. An
      // address ends in ":<port in hexadecimal>", and the state 0A is LISTEN.
      std::string local, state, inode, other;
      fields >> other >> local >> other >> state >> other >> other >> other >> other >> other >>
          inode;
      if (state == "0A" &&
          (port == 0 || std::strtoul(local.c_str() + local.rfind(':') + 1, nullptr, 16) == port))
        sockets.insert("socket:[" + inode + "]");
    }
  }
  return sockets;
}

bool process_listens(const Path& process, std::uint16_t port) {
  const std::set<std::string> sockets = listening_sockets(port);
  std::error_code error, closed;
  for (std::filesystem::directory_iterator at{process / "fd", error}, end; !error && at != end;
       at.increment(error))
    if (sockets.contains(std::filesystem::read_symlink(at->path(), closed).string())) return true;
  return false;
}

// Pauses, and then returns true if the process is still running. A zombie has no `exe` link, so it
// counts as ended.
bool runs_after_pause(const Path& process) {
  ::poll(nullptr, 0, watch_pause_ms);
  std::error_code error;
  return !std::filesystem::read_symlink(process / "exe", error).empty() ||
         error != std::errc::no_such_file_or_directory;
}

// The main function of the watcher, a background process that notifies systemd as soon as `process`
// listens on the port.
[[noreturn]] void watch_and_notify(const Path& process, std::uint16_t port) {
  while (!process_listens(process, port))
    if (!runs_after_pause(process)) std::_Exit(EXIT_SUCCESS);
  if (!notify_started()) std::_Exit(EXIT_FAILURE);
  for (int pauses = 0; pauses < linger_pauses && runs_after_pause(process);) ++pauses;
  std::_Exit(EXIT_SUCCESS);
}

}  // namespace

Result<void> notify_started() {
  const std::string name = notify_socket();
  if (name.empty()) return {};
  ::sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (name.size() >= sizeof address.sun_path)
    return Failure{system_error("notify systemd at", name, ENAMETOOLONG)};
  name.copy(address.sun_path, name.size());
  // A leading '@' means the abstract namespace.
  if (name.front() == '@') address.sun_path[0] = '\0';
  const auto size = static_cast<::socklen_t>(offsetof(::sockaddr_un, sun_path) + name.size());
  constexpr std::string_view message = "READY=1";
  const int sender = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const bool sent = sender >= 0 && ::sendto(sender, message.data(), message.size(), MSG_NOSIGNAL,
                                            reinterpret_cast<::sockaddr*>(&address), size) >= 0;
  const int error = errno;
  if (sender >= 0) ::close(sender);
  if (!sent) return Failure{system_error("notify systemd at", name, error)};
  return {};
}

Result<void> notify_started_when_listening(std::uint16_t port) {
  if (notify_socket().empty()) return {};
  const Path process = "/proc/" + std::to_string(::getpid());
  // The process that waits for the port is a grandchild, because the program that this process
  // executes next would not reap a child.
  const ::pid_t child = ::fork();
  if (child == 0) {
    const ::pid_t watcher = ::fork();
    if (watcher == 0) watch_and_notify(process, port);
    std::_Exit(watcher < 0 ? errno : 0);
  }
  int status = 0;
  // The child's exit code is the errno value of its own fork(), or 0.
  const int error = child < 0 || ::waitpid(child, &status, 0) < 0 ? errno : WEXITSTATUS(status);
  if (error != 0)
    return Failure{
        system_error("start the helper that reports readiness to systemd for", process, error)};
  return {};
}

void defer_reload_signal() {
  sigset_t reload;
  sigemptyset(&reload);
  sigaddset(&reload, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &reload, nullptr);
}

}  // namespace mainstay::sys
