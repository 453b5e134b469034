#include "runtime/sys/service_manager.hpp"

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdlib>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

Result<void> notify_started() {
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  const std::string name = variable == nullptr ? "" : variable;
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

void defer_reload_signal() {
  sigset_t reload;
  sigemptyset(&reload);
  sigaddset(&reload, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &reload, nullptr);
}

}  // namespace mainstay::sys
