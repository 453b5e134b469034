#include "runtime/sys/ipv6.hpp"

#include <cerrno>

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

namespace mainstay::sys {

bool has_ipv6_sockets() {
  const int probe = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return errno != EAFNOSUPPORT;
  ::close(probe);
  return true;
}

// With AI_ADDRCONFIG, getaddrinfo() accepts an IPv6 address only if the host itself has one other
// than the loopback address.
bool has_ipv6_address() {
  ::addrinfo hints{};
  hints.ai_flags = AI_ADDRCONFIG | AI_NUMERICHOST;
  ::addrinfo* found = nullptr;
  if (!has_ipv6_sockets() || ::getaddrinfo("::", nullptr, &hints, &found) != 0) return false;
  ::freeaddrinfo(found);
  return true;
}

}  // namespace mainstay::sys
