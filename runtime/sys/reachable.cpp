#include "runtime/sys/reachable.hpp"

#include <cerrno>
#include <system_error>

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

namespace mainstay::sys {

namespace {

// Returns 0 if the server answers, and otherwise the error number. Without TCP_QUICKACK, Linux
// delays the handshake's last packet by 200 ms. Closing without lingering sends a reset before it.
int begin_handshake(const ::addrinfo& address, Millis timeout) {
  const int descriptor = ::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return errno;
  const int off = 0;
  const ::linger reset{1, 0};
  const ::timeval wait{timeout.count() / 1000, timeout.count() % 1000 * 1000};
  const bool has_answered =
      ::setsockopt(descriptor, IPPROTO_TCP, TCP_QUICKACK, &off, sizeof off) == 0 &&
      ::setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &reset, sizeof reset) == 0 &&
      ::setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof wait) == 0 &&
      ::connect(descriptor, address.ai_addr, address.ai_addrlen) == 0;
  const int error = has_answered ? 0 : errno;
  ::close(descriptor);
  return error == EINPROGRESS ? ETIMEDOUT : error;
}

}  // namespace

Result<void> check_reachable(const std::string& host, const std::string& port, Millis timeout) {
  const auto unreachable = [&host, &port](const std::string& reason) {
    return fail(Errc::unavailable, fmt::format("{}:{} cannot be reached: {}", host, port, reason));
  };
  ::addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  ::addrinfo* addresses = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), port.c_str(), &wanted, &addresses); code != 0)
    return unreachable(::gai_strerror(code));
  int error = EHOSTUNREACH;
  for (const ::addrinfo* one = addresses; one != nullptr && error != 0; one = one->ai_next)
    error = begin_handshake(*one, timeout);
  ::freeaddrinfo(addresses);
  if (error != 0) return unreachable(std::generic_category().message(error));
  return {};
}

}  // namespace mainstay::sys
